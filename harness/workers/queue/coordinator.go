package queue

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/rivertype"
)

type riverTx = pgx.Tx

// Coordinator hands out tasks and collects the answers. One goroutine may use it.
type Coordinator struct {
	*member
	terms   SharedConfig
	setup   packed
	client  *river.Client[riverTx]
	gone    chan error
	answers chan answer
	tasks   map[int]*openTask
	tries   int // of each task
	workers int // that lived when the coordinator last looked
	waiting time.Time
}

// openTask is a task without an answer.
type openTask struct {
	body   packed
	job    int64
	failed []string // why it had to be given again
}

// NewCoordinator joins a queue. Every worker sees the setup. A task is tried so many times.
func NewCoordinator(ctx context.Context, dsn string, terms SharedConfig, setup any, tries int) (c *Coordinator, err error) {
	c = &Coordinator{terms: terms, tries: tries, answers: make(chan answer), gone: make(chan error, 1), tasks: map[int]*openTask{}}
	if c.setup, err = terms.pack(setup); err != nil {
		return nil, err
	}
	if c.member, err = join(ctx, dsn, roleCoordinator); err != nil {
		return nil, err
	}
	workers := river.NewWorkers()
	river.AddWorker(workers, river.WorkFunc(func(ctx context.Context, job *river.Job[answer]) error {
		select {
		case c.answers <- job.Args:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	}))
	if c.client, err = c.member.client(answersTo(c.id), workers); err == nil {
		err = c.client.Start(context.WithoutCancel(ctx))
	}
	if err != nil {
		c.close()
		return nil, fmt.Errorf("open the queue: %w", err)
	}
	c.watch(func(err error) { c.gone <- err })
	return c, c.countWorkers(ctx)
}

// Close deletes all tasks and answers of the coordinator, and leaves the queue.
func (c *Coordinator) Close(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
	defer cancel()
	err := errors.Join(c.client.StopAndCancel(ctx), c.deleteEndedOrders(ctx))
	c.close()
	return err
}

// Workers is the number of workers that live.
func (c *Coordinator) Workers() int { return c.workers }

// AwaitWorker waits for the first worker.
func (c *Coordinator) AwaitWorker(ctx context.Context) error {
	tick := time.NewTicker(lookEvery)
	defer tick.Stop()
	for c.workers == 0 {
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-tick.C:
		}
		if err := c.countWorkers(ctx); err != nil {
			return err
		}
	}
	return nil
}

// SharedTime turns a time of this machine into one that all workers understand.
func (c *Coordinator) SharedTime(ctx context.Context, local time.Time) (time.Time, error) {
	ahead, err := c.clock(ctx)
	return local.Round(0).Add(ahead), err
}

// Hold makes the workers wait in Task.AwaitRelease until release is called.
func (c *Coordinator) Hold(ctx context.Context) (release func(), err error) {
	conn, err := c.pool.Acquire(ctx)
	if err == nil {
		_, err = conn.Exec(ctx, "SELECT pg_advisory_lock($1, $2)", roleHold, c.id)
	}
	if err != nil {
		return nil, fmt.Errorf("hold the workers: %w", err)
	}
	return sync.OnceFunc(func() {
		_ = conn.Conn().Close(context.WithoutCancel(ctx)) // the server releases the lock
		conn.Release()
	}), nil
}

// Add adds a task. Its number must be new.
func (c *Coordinator) Add(ctx context.Context, number int, body any) (err error) {
	t := &openTask{}
	if t.body, err = c.terms.pack(body); err != nil {
		return err
	}
	c.tasks[number] = t
	return c.insert(ctx, number)
}

func (c *Coordinator) insert(ctx context.Context, number int) error {
	t := c.tasks[number]
	inserted, err := c.client.Insert(ctx, task{SharedConfig: c.terms, Coordinator: c.id, Number: number, Setup: c.setup, Body: t.body}, &river.InsertOpts{Queue: tasks})
	if err != nil {
		return fmt.Errorf("add to the queue: %w", err)
	}
	t.job = inserted.Job.ID
	return nil
}

// FailedError is the answer to a task that no worker could finish.
type FailedError struct {
	Number int
	Times  int
	Why    string // of the last time
}

const died = "it died"

// Died reports whether the last worker to fail has died.
func Died(e *FailedError) bool { return e.Why == died }

func (e *FailedError) Error() string {
	if e.Times == 1 {
		return "its worker failed, because " + e.Why
	}
	return fmt.Sprintf("%d workers failed, the last one because %s", e.Times, e.Why)
}

// Answer waits for the next answer to a task, and reads it into value. It gives the tasks of dead workers to others. A task that fails too often is a
// *FailedError; the others go on.
func (c *Coordinator) Answer(ctx context.Context, value any) (number int, err error) {
	tick := time.NewTicker(lookEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return 0, context.Cause(ctx)
		case err := <-c.gone:
			c.gone <- err
			return 0, err
		case a := <-c.answers:
			switch t := c.tasks[a.Number]; {
			case t == nil: // withdrawn, or answered by another worker
			case a.Error != "":
				if err := c.again(ctx, a.Number, a.Error); err != nil {
					return a.Number, err
				}
			default:
				delete(c.tasks, a.Number)
				return a.Number, c.terms.unpack(a.Body, value)
			}
		case <-tick.C:
			if err := c.countWorkers(ctx); err != nil {
				return 0, err
			}
			if number, err := c.retryLost(ctx); err != nil {
				return number, err
			}
		}
	}
}

// countWorkers counts the workers.
func (c *Coordinator) countWorkers(ctx context.Context) error {
	living, err := c.liveMembers(ctx, roleWorker)
	if err != nil {
		return err
	}
	if c.workers = len(living); c.workers > 0 || c.waiting.IsZero() {
		c.waiting = time.Now()
	}
	if time.Since(c.waiting) > noWorkers {
		return fmt.Errorf("there was no worker for %v: start idemstorm worker with the same queue", noWorkers)
	}
	return nil
}

// retryLost gives those tasks again whose workers have died.
func (c *Coordinator) retryLost(ctx context.Context) (number int, err error) {
	if len(c.tasks) == 0 {
		return 0, nil
	}
	numbers, jobs := map[int64]int{}, []int64{}
	for number, t := range c.tasks {
		numbers[t.job], jobs = number, append(jobs, t.job)
	}
	// A worker that lives now has lived since it took a task that is listed before.
	running, err := c.client.JobList(ctx, river.NewJobListParams().IDs(jobs...).First(len(jobs)).States(rivertype.JobStateRunning, rivertype.JobStateDiscarded, rivertype.JobStateCancelled))
	if err != nil {
		return 0, fmt.Errorf("read the queue: %w", err)
	}
	living, err := c.liveMembers(ctx, roleWorker)
	if err != nil {
		return 0, err
	}
	for _, job := range running.Jobs {
		why := died
		switch {
		case job.State != rivertype.JobStateRunning:
			if why = "the queue refused its answer"; len(job.Errors) > 0 {
				why = job.Errors[len(job.Errors)-1].Error
			}
		case slices.ContainsFunc(living, func(id int32) bool { return slices.Contains(job.AttemptedBy, name(id)) }):
			continue
		}
		if err := c.again(ctx, numbers[job.ID], why); err != nil {
			return numbers[job.ID], err
		}
	}
	return 0, nil
}

// again gives a task to another worker, unless it has failed too often.
func (c *Coordinator) again(ctx context.Context, number int, why string) error {
	t := c.tasks[number]
	if t.failed = append(t.failed, why); len(t.failed) == c.tries {
		delete(c.tasks, number)
		return &FailedError{Number: number, Times: c.tries, Why: why}
	}
	return c.insert(ctx, number)
}

// CancelAll takes back the tasks that no worker has begun, and ignores the answers to the others.
func (c *Coordinator) CancelAll(ctx context.Context) error {
	if len(c.tasks) == 0 {
		return nil
	}
	var jobs []int64
	for _, t := range c.tasks {
		jobs = append(jobs, t.job)
	}
	clear(c.tasks)
	if _, err := c.client.JobDeleteMany(ctx, river.NewJobDeleteManyParams().IDs(jobs...).First(len(jobs)).States(rivertype.JobStateAvailable)); err != nil {
		return fmt.Errorf("take back from the queue: %w", err)
	}
	return nil
}
