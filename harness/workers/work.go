package workers

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"log"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/linger"
	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/workers/queue"
)

// Work plays and sends what the coordinators of a queue hand out, until ctx ends. o names the target; the coordinators
// say the rest. Each piece of work gets a line in the log.
func Work(ctx context.Context, dsn string, o rig.Options, to *log.Logger) (err error) {
	w := worker{name: rand.Text(), log: to, shares: shareRunner{o: o}}
	defer func() { err = errors.Join(err, w.shares.close()) }()
	ready := func() { to.Print("waiting for work from the queue") }
	return queue.Work(ctx, dsn, sharedConfig(o.Target), ready, w.do)
}

// worker does one task at a time.
type worker struct {
	name   string // tells a coordinator which answers are of the same worker
	log    *log.Logger
	shares shareRunner
}

func (w *worker) do(ctx context.Context, task queue.Task) (done any, err error) {
	var what *sharedExploration
	if err = task.Setup(&what); err == nil && what == nil {
		done, err = w.send(ctx, task)
	} else if err == nil {
		done, err = w.explore(ctx, task, *what)
	}
	if err = w.shares.o.Target.Redactor().Error(err); err != nil { // the queue gets its text
		w.log.Printf("order %d: not finished: %v", task.Coordinator, err)
	}
	return done, err
}

func (w *worker) send(ctx context.Context, task queue.Task) (sent sentShare, err error) {
	var part sharedPart
	if err := task.Body(&part); err != nil {
		return sent, err
	}
	operations, began := 0, time.Now()
	for _, phase := range part.Plan.Ops {
		operations += len(phase)
	}
	w.log.Printf("order %d: sending share %d of %d, with %d operations", task.Coordinator, part.Number, part.Of, operations)
	if sent, err = sendShare(ctx, task, part); err == nil {
		w.log.Printf("order %d: sent share %d of %d: %d requests in %v", task.Coordinator, part.Number, part.Of, sent.Requests, since(began))
	}
	sent.Worker = w.name
	return sent, err
}

func (w *worker) explore(ctx context.Context, task queue.Task, what sharedExploration) (explore.Part, error) {
	playing, end := linger.Limited(context.WithoutCancel(ctx)) // the servers outlive the task
	defer end()
	began := time.Now()
	done, err := w.shares.play(playing, task, what)
	if err = cmp.Or(linger.Overdue(ctx), err); err == nil {
		w.log.Printf("order %d: explored a part in %v; schedules: %d", task.Coordinator, since(began), done.Result.Schedules)
	}
	return done, err
}

func since(t time.Time) time.Duration { return time.Since(t).Round(time.Millisecond) }
