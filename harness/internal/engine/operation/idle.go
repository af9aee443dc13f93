package operation

import (
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/rewinder"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/tracker"
)

// This file watches a service that gets no request.

// longestRest bounds a rest that lasts as long as a trial did.
const longestRest = 20 * time.Second

// Rest returns what changes without a request. It lasts as long as an earlier operation did, so that the same timers
// fire. The zero Result gives the shortest rest.
func (r *Runner) Rest(ctx context.Context, kind effect.Kind, like Result) effect.Window {
	return r.rest(ctx, kind, like.took)
}

func (r *Runner) rest(ctx context.Context, kind effect.Kind, d time.Duration) effect.Window {
	if r.stage != nil {
		r.stage.ResumeJobs()
	}
	_ = service.Pause(ctx, min(max(d, tick), longestRest)) // the caller asks ctx
	return r.take(ctx, kind)
}

// Idle adds some rests to the controls, and returns them. What changes only at first is late work of requests. What
// goes on is the work of a timer. silent says that the service has sent nothing meanwhile.
func (r *Runner) Idle(ctx context.Context, like Result) (rests []effect.Window, silent bool) {
	rest := func(kind effect.Kind, d time.Duration) {
		w := r.rest(ctx, kind, d)
		r.observer.AddControl(w)
		rests = append(rests, w)
	}
	r.take(ctx, effect.Tested)
	hasSent := rewinder.HasSent(r.bed)
	rest(effect.Late, r.lag())
	if !r.observer.Model().Quiet(rests[0]) || like.took > tick {
		rest(effect.Idle, like.took)
	}
	if !r.observer.Model().Quiet(rests[0]) { // the timer may fire seldom
		rest(effect.Idle, 4*tick)
	}
	return rests, !hasSent()
}

// Polls gives the latest operation its time, and reports whether the service has looked for work all the while.
func (r *Runner) Polls(ctx context.Context) (polls bool, _ error) {
	const parts = 4
	r.AwaitQueues(ctx)
	polls = r.AwaitsEffects()
	hasSent := rewinder.HasSent(r.bed)
	for range parts {
		if err := service.Pause(ctx, r.effects()/parts); err != nil {
			return false, err
		}
		polls = hasSent() && polls
	}
	r.enter(finished)
	return polls, nil
}

// HasSteps reports whether the service has sent anything to a store or another service.
func (r *Runner) HasSteps() bool { return rewinder.Sent(r.bed) > 0 }

// HasStepsOf reports whether one server has sent anything to a store.
func (r *Runner) HasStepsOf(server *target.Replica) bool { return rewinder.SentBy(r.bed, server) > 0 }

// AwaitBlocked returns when ctx ends, or when the service has sent nothing for a second while it waited for a lock
// in the database. Silence alone may be a slow handler. The time counts only while counts says so.
func (r *Runner) AwaitBlocked(ctx context.Context, counts func() bool) {
	hasSent := rewinder.HasSent(r.bed)
	goesOn := func() bool { return hasSent() || !counts() || service.WaitingForLocks(ctx, r.bed) == 0 }
	_, _ = tracker.End{Quiet: time.Second, Changed: goesOn}.Await(ctx) // the caller asks ctx
}
