package explore

import (
	"context"
	"errors"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/wire"
)

const (
	// longestUnawaited bounds the result of unawaited.
	longestUnawaited = time.Second
	// landsWithin bounds the wait until a late step has ended.
	landsWithin = 5 * time.Second
)

// lateStep is a step that the server has sent without waiting for it. It reaches the store after a retry of the request.
type lateStep struct {
	run  *scheduleRun
	held *heldStep
}

// unawaited is how far apart an answer and a step that the server does not wait for may arrive. Each awaited write costs
// that time. It grows with Quiet, and with the time that the steps of this schedule took, as they do on a busy machine.
func (r *scheduleRun) unawaited() time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	each := time.Since(r.c.Began) / time.Duration(max(1, r.actors[0].steps))
	within := max(r.stage.opts.Quiet/200, 5*each)
	if r.stage.after > 0 { // the server is known to send such steps
		within = max(within, actsWithin)
	}
	return min(within, longestUnawaited)
}

// keepLate lets the first actor go on after a fault until it is answered. It keeps back the first write that the server does not wait for, such as one more release
// of the key. It returns nil if there is none.
func (r *scheduleRun) keepLate(ctx context.Context) (*lateStep, error) {
	unawaited := r.unawaited()
	for {
		step, _, err := r.first(ctx)
		if err != nil {
			return nil, err
		}
		if step == nil { // the step may come right after the answer
			step = r.heldWithin(ctx, unawaited)
		}
		switch {
		case step == nil:
			return nil, nil
		case step.Writes && r.answeredWithin(ctx, unawaited):
			r.mu.Lock()
			defer r.mu.Unlock()
			h, err := r.find(*step)
			if err != nil {
				return nil, nil // its client has gone
			}
			r.actors[0].held = without(r.actors[0].held, h)
			r.kept = true
			return &lateStep{r, h}, nil
		}
		if err := r.Release(*step); err != nil && !errors.Is(err, ErrDiverged) {
			return nil, err
		}
	}
}

// hasSucceeded reports whether the first actor was told of a success. Then no retry follows that a late step could meet.
func (r *scheduleRun) hasSucceeded() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	play := r.actors[0].play
	return play != nil && contract.Success(play.Answer.Status) && contract.Answer(play.Answer.Class).Final()
}

// answeredWithin tells whether the first actor gets its answer in time.
func (r *scheduleRun) answeredWithin(ctx context.Context, within time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	return r.until(ctx, func() bool { return r.actors[0].play != nil })
}

// heldWithin returns the step that the first actor has held in time.
func (r *scheduleRun) heldWithin(ctx context.Context, within time.Duration) (step *schedule.Step) {
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	r.until(ctx, func() bool {
		if held := r.actors[0].held; len(held) > 0 {
			step = &held[0].step
		}
		return step != nil
	})
	return step
}

// release lets the step reach the store, waits for its end, and ends the schedule.
func (l *lateStep) release(ctx context.Context) {
	l.run.mu.Lock()
	l.run.actors[0].sent = append(l.run.actors[0].sent, l.held)
	l.held.release <- wire.Action{}
	l.run.mu.Unlock()
	ctx, cancel := context.WithTimeout(ctx, landsWithin)
	defer cancel()
	_ = l.run.awaitEnd(ctx, l.held.step) // a step that hangs is no news here
	l.run.stage.current.CompareAndSwap(l.run, nil)
}
