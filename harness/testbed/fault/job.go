package fault

import (
	"context"
	"errors"
	"time"
)

// jobInjector runs a job once, or repeatedly while the fault lasts.
type jobInjector struct {
	do    func(ctx context.Context) (felt int64, err error)
	undo  func(ctx context.Context) (undone int64, err error) // called by Heal; nil if there is nothing to undo
	every time.Duration                                       // 0 runs it once

	felt int64 // written by Inject, then by the goroutine until done is closed
	err  error
	stop context.CancelFunc
	done chan struct{}
}

// Inject implements Injector. It returns after the first run.
func (j *jobInjector) Inject(ctx context.Context) error {
	n, err := j.do(ctx)
	j.felt = n
	if err != nil || j.every == 0 {
		return err
	}
	stopped, stop := context.WithCancel(ctx)
	j.stop, j.done = stop, make(chan struct{})
	go func() {
		defer close(j.done)
		tick := time.NewTicker(j.every)
		defer tick.Stop()
		for {
			select {
			case <-stopped.Done():
				return
			case <-tick.C:
			}
			n, err := j.do(ctx) // not stopped: Heal lets a running job finish, and only the end of the run interrupts it
			j.felt += n
			if err != nil {
				if ctx.Err() == nil {
					j.err = err
				}
				return
			}
		}
	}()
	return nil
}

// Heal implements Injector.
func (j *jobInjector) Heal(ctx context.Context) error {
	if j.stop != nil {
		j.stop()
		<-j.done
	}
	if j.undo == nil {
		return j.err
	}
	_, err := j.undo(ctx)
	return errors.Join(j.err, err)
}

// Hits implements Injector: what the jobs changed. It is read after Heal.
func (j *jobInjector) Hits() int64 { return j.felt }
