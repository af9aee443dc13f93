package queue

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"

	"github.com/idemstorm/idemstorm/harness/base/linger"
)

// ErrRefused is wrapped by the errors of workers that do not fit a coordinator.
var ErrRefused = errors.New("this worker does not fit")

// Task is what a worker does for a coordinator.
type Task struct {
	Coordinator int32 // changes with each search or run
	setup, body packed
	worker      *worker
}

// Setup reads what all tasks of the coordinator have in common.
func (t Task) Setup(value any) error { return t.worker.terms.unpack(t.setup, value) }

// Body reads the task itself.
func (t Task) Body(value any) error { return t.worker.terms.unpack(t.body, value) }

// Local turns a time of Coordinator.SharedTime into a time of this machine.
func (t Task) Local(ctx context.Context, global time.Time) (time.Time, error) {
	ahead, err := t.worker.clock(ctx)
	now := time.Now()
	return now.Add(global.Sub(now.Add(ahead))), err // with the monotonic reading of now
}

// AwaitRelease waits while the coordinator holds its workers.
func (t Task) AwaitRelease(ctx context.Context) error { return t.await(ctx, roleHold) }

// await waits until the coordinator gives up a lock, or dies.
func (t Task) await(ctx context.Context, lock int32) error {
	return pgx.BeginFunc(ctx, t.worker.pool, func(tx pgx.Tx) error {
		_, err := tx.Exec(ctx, "SELECT pg_advisory_xact_lock_shared($1, $2)", lock, t.Coordinator)
		return err
	})
}

// Context returns a context that ends when the coordinator leaves or dies. The caller must call stop.
func (t Task) Context(ctx context.Context) (wanted context.Context, stop func()) {
	wanted, cancel := context.WithCancel(ctx)
	var watching sync.WaitGroup
	watching.Go(func() {
		if t.await(wanted, roleCoordinator) == nil {
			cancel()
		}
	})
	return wanted, func() { cancel(); watching.Wait() }
}

// Work does one task after the other until ctx ends; it finishes the last one, or gives it back if ctx limits the wait
// for that. Coordinators with other terms end it with ErrRefused. It calls ready when they count this worker.
func Work(ctx context.Context, dsn string, terms SharedConfig, ready func(), do func(context.Context, Task) (any, error)) (err error) {
	m, err := join(ctx, dsn, roleWorker)
	if err != nil {
		return err
	}
	defer m.close()
	ready()
	// River cancels running jobs with the context of Start. So the end of ctx only stops it from taking new ones.
	working, end := context.WithCancelCause(context.WithoutCancel(ctx))
	defer end(nil)
	workers := river.NewWorkers()
	river.AddWorker(workers, &worker{member: m, terms: terms, do: do, end: end})
	client, err := m.client(tasks, workers)
	if err != nil {
		return fmt.Errorf("open the queue: %w", err)
	}
	if err := client.Start(working); err != nil {
		return fmt.Errorf("open the queue: %w", err)
	}
	m.watch(end)
	stopped := client.Stopped()
	select {
	case <-ctx.Done():
		_ = client.Stop(working) // fails only if the queue is lost meanwhile, which is returned below
		<-stopped
	case <-stopped:
	}
	if err := cmp.Or(context.Cause(working), context.Cause(ctx)); !errors.Is(err, context.Canceled) {
		return err
	}
	return nil
}

type worker struct {
	river.WorkerDefaults[task]
	*member
	terms SharedConfig
	do    func(context.Context, Task) (any, error)
	end   context.CancelCauseFunc
}

// Work implements river.Worker. The answer is in the queue exactly when the task is complete.
func (w *worker) Work(ctx context.Context, job *river.Job[task]) (err error) {
	t := job.Args
	living, err := w.liveMembers(ctx, roleCoordinator)
	if err != nil {
		return err
	}
	if !slices.Contains(living, t.Coordinator) {
		return errors.Join(river.JobCancel(errors.New("nobody waits for the answer")), w.deleteEndedOrders(ctx))
	}
	if why := w.terms.difference(t); why != "" {
		w.end(fmt.Errorf("%w: %s", ErrRefused, why))
		return river.JobSnooze(0)
	}

	a := answer{Number: t.Number}
	doing, end := linger.Limited(ctx)
	defer end()
	found, err := w.do(doing, Task{t.Coordinator, t.Setup, t.Body, w})
	if errors.Is(err, linger.ErrOverdue) {
		return river.JobSnooze(0) // another worker takes it
	}
	if err == nil {
		a.Body, err = w.terms.pack(found)
	}
	if err != nil {
		a.Error = err.Error()
	}
	tx, err := w.pool.Begin(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback(context.WithoutCancel(ctx)) }()
	if _, err := river.ClientFromContext[riverTx](ctx).InsertTx(ctx, tx, a, &river.InsertOpts{Queue: answersTo(t.Coordinator)}); err != nil {
		return err
	}
	if _, err := river.JobCompleteTx[*riverpgxv5.Driver](ctx, tx, job); err != nil {
		return err
	}
	return tx.Commit(ctx)
}
