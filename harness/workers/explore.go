// Package workers shares explorations and loads among machines. A coordinator needs Explore and Load; a worker is Work.
package workers

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/exploration"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/workers/queue"
)

// sharedExploration tells workers what to explore. They have the target file themselves.
type sharedExploration struct {
	Setup  map[string]string `json:"setup"`
	Quiet  time.Duration     `json:"quiet_ns,omitempty"`
	Params bool              `json:"params,omitempty"`
}

// part is one task of an exploration: a share of the search, or what follows a search that found nothing.
type part struct {
	Share  *explore.Share   `json:"share,omitempty"`
	Found  *schedule.Result `json:"found,omitempty"`
	Search explore.Options  `json:"search,omitzero"`
}

// further is the number of the task that follows a search. Shares are counted from 1.
const further = 0

func sharedConfig(t target.Target) queue.SharedConfig {
	return queue.NewSharedConfig(run.Version(), t.Digest(), t.SentVariables())
}

// Explore is Exploration.Explore with the workers of a queue. It needs no server of its own. ready is called when there is a worker.
func Explore(ctx context.Context, dsn string, o rig.Options, search explore.Options, ready func()) (result schedule.Result, err error) {
	if err := o.Validate(); err != nil {
		return result, err
	}
	o = o.WithDefaults()
	c, err := queue.NewCoordinator(ctx, dsn, sharedConfig(o.Target), sharedExploration{o.Setup(), o.Quiet, o.Params}, 3)
	if err != nil {
		return result, err
	}
	defer func() { err = errors.Join(err, c.Close(ctx)) }()
	if err := c.AwaitWorker(ctx); err != nil {
		return result, err
	}
	ready()
	q := queueWorkers{Coordinator: c}
	result, err = explore.SearchWith(ctx, &q, search)
	if err == nil && result.Schedules == 0 && q.failed != nil { // nothing works, so there is nothing to report
		return result, q.failed
	}
	costly := result.Schedule != nil && !result.Schedule.Outcome.Minor()
	if err == nil && !costly && ctx.Err() == nil {
		result, err = q.goFurther(ctx, search, result)
	}
	if result.Schedule != nil {
		result.Schedule.Setup = o.Setup() // the worker may have the target file in another folder
	}
	return result, err
}

// quickTime bounds the search for requests that wait for others.
const quickTime = 10 * time.Second

// queueWorkers implements explore.Workers.
type queueWorkers struct {
	*queue.Coordinator
	failed *queue.FailedError // the last part that could not be played
}

func (q *queueWorkers) Count() int { return q.Workers() }

func (q *queueWorkers) Send(ctx context.Context, shares []explore.Share) error {
	for _, share := range shares {
		if err := q.Add(ctx, share.Number, part{Share: &share}); err != nil {
			return err
		}
	}
	return nil
}

// goFurther lets one worker explore what a search by several does not.
func (q *queueWorkers) goFurther(ctx context.Context, search explore.Options, result schedule.Result) (schedule.Result, error) {
	search.Progress = nil
	if err := q.Add(ctx, further, part{Found: &result, Search: search}); err != nil {
		return result, err
	}
	answer, err := q.Next(ctx)
	if why := answer.Result.Open; q.failed != nil && q.failed.Number == further {
		result.Open, result.Complete = schedule.AddNew(result.Open, why...), false
		return result, err
	}
	if err != nil {
		return result, err
	}
	return answer.Result, nil
}

func (q *queueWorkers) Next(ctx context.Context) (part explore.Part, err error) {
	_, err = q.Answer(ctx, &part)
	if failed := (*queue.FailedError)(nil); errors.As(err, &failed) {
		q.failed = failed
		why := fmt.Sprintf("a part of the search was not run: it failed on %d workers, the last time because %s", failed.Times, failed.Why)
		return explore.Part{Number: failed.Number, Result: schedule.Result{Open: []string{why}}}, nil
	}
	return part, err
}

func (q *queueWorkers) Drop(ctx context.Context) error { return q.CancelAll(ctx) }

// shareRunner plays shares of explorations, on servers that stay for as long as the coordinator is the same.
type shareRunner struct {
	o     rig.Options
	x     *exploration.Exploration // nil before the first share, and after an error
	clean func() error
	of    int32
}

func (p *shareRunner) close() error {
	if p.x == nil {
		return nil
	}
	p.x = nil
	return p.clean()
}

func (p *shareRunner) play(ctx context.Context, task queue.Task, what sharedExploration) (done explore.Part, err error) {
	var asked part
	if err := task.Body(&asked); err != nil {
		return done, err
	}
	if p.x == nil || p.of != task.Coordinator {
		if err := p.close(); err != nil {
			return done, err
		}
		o := p.o.FromSetup(what.Setup)
		o.Quiet, o.Params = what.Quiet, what.Params
		x, clean, err := exploration.OpenTemporaryExploration(ctx, o)
		if err != nil {
			return done, err
		}
		p.x, p.clean, p.of = x, clean, task.Coordinator
	}
	if asked.Share != nil {
		done, err = p.x.Play(ctx, *asked.Share)
	} else {
		done.Result, err = p.goFurther(ctx, asked)
	}
	if err != nil || asked.Share == nil { // the next task begins with other servers
		err = errors.Join(err, p.close())
	}
	done.Result = service.Redact(p.o.Target, done.Result) // only this process knows what its setup requests have saved
	return done, p.o.Target.Redactor().Error(err)
}

// goFurther also plays some schedules again: a share does not show whether a request that waits for others gives up.
func (p *shareRunner) goFurther(ctx context.Context, asked part) (schedule.Result, error) {
	if asked.Found.Exit() != verdict.ExitViolated {
		quick := asked.Search
		quick.Preemptions, quick.Time = 1, quickTime
		if found, err := p.x.Explore(ctx, quick); err != nil || found.Exit() == verdict.ExitViolated {
			return found, err
		}
	}
	return p.x.Further(ctx, asked.Search, *asked.Found)
}
