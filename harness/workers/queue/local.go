package queue

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
)

// Local is a queue on this machine, with worker processes that are started again if somebody kills them.
type Local struct {
	DSN     string
	folder  *tempdir.Folder
	cluster *postgres.Cluster
	workers sync.WaitGroup
	end     context.CancelFunc
}

// StartLocal starts the workers of a queue of their own. command gives the arguments of this program that make it a worker. failed is called when a worker
// ends by itself.
func StartLocal(ctx context.Context, workers int, binDir string, command func(dsn string) []string, failed func(error)) (l *Local, err error) {
	l = &Local{}
	ctx, l.end = context.WithCancel(context.WithoutCancel(ctx))
	defer func() {
		if err != nil {
			err = errors.Join(err, l.Close())
		}
	}()
	program, err := os.Executable()
	if err != nil {
		return l, fmt.Errorf("find this program: %w", err)
	}
	if l.folder, err = tempdir.New("idemstorm-workers-"); err != nil {
		return l, err
	}
	if l.cluster, err = postgres.Start(ctx, postgres.Options{BinDir: binDir, Fast: true}); err != nil {
		return l, fmt.Errorf("start the queue: %w", err)
	}
	l.DSN = l.cluster.DSN("postgres")
	for n := range workers {
		worker := process.Spec{Path: program, Args: command(l.DSN), Log: filepath.Join(l.folder.Path, fmt.Sprintf("worker-%d.log", n+1))}
		first, err := process.Start(worker)
		if err != nil {
			return l, fmt.Errorf("start worker %d: %w", n+1, err)
		}
		l.workers.Go(func() {
			if err := keepRunning(ctx, first, worker); err != nil {
				failed(fmt.Errorf("worker %d: %w", n+1, err))
			}
		})
	}
	return l, nil
}

// keepRunning starts a process again each time that a signal ends it.
func keepRunning(ctx context.Context, p *process.Process, program process.Spec) (err error) {
	for {
		select {
		case <-ctx.Done():
			return p.Stop(context.WithoutCancel(ctx), 20*time.Second)
		case <-p.Exited():
		}
		if ending, _ := p.ExitStatus(); ending.Signal == "" {
			return fmt.Errorf("it ended by itself: %s", process.End(program.Log))
		}
		if p, err = process.Start(program); err != nil {
			return err
		}
	}
}

// Close ends the workers, and removes the queue.
func (l *Local) Close() error {
	l.end()
	l.workers.Wait()
	var errs []error
	if l.cluster != nil {
		errs = append(errs, l.cluster.Stop())
	}
	if l.folder != nil {
		errs = append(errs, l.folder.Remove())
	}
	return errors.Join(errs...)
}
