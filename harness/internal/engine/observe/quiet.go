package observe

import (
	"context"
	"fmt"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/tracker"
)

// Lag is how long after its answer a request may still change something. The service is quiet when nothing has changed
// for so long. late says that an effect was not there at its answer. o may be nil.
func Lag(t target.Target, o *Observer, late bool) time.Duration {
	lag := t.Effects()
	if o != nil {
		lag = max(lag, o.wait)
	}
	if late {
		lag = max(lag, service.Promptly)
	}
	return lag
}

// Busy reports whether requests have had an effect since the last look.
func (o *Observer) Busy(ctx context.Context) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	changes := o.collect(ctx)
	return len(changes) > 0 && !o.Model().Quiet(effect.Window{End: time.Now(), Changes: changes})
}

// Drain waits until no request has had an effect for a while.
func (o *Observer) Drain(ctx context.Context, quiet, atMost time.Duration) {
	o.awaitEnd(ctx, tracker.End{Quiet: quiet, AtMost: atMost})
}

// awaitEnd adds the queues and the changes to the signs of an end, and notes if it does not come.
func (o *Observer) awaitEnd(ctx context.Context, end tracker.End) {
	end.Queues, end.Changed = o.bed, func() bool { return o.Busy(ctx) }
	if seen, _ := end.Await(ctx); seen.Restless { // the caller asks ctx
		o.Missing(fmt.Sprintf("the service still changed its data %v after the last %s", end.AtMost, o.bed.Target.Words().Request))
	}
}

// Lacks reports whether the open window has less work than a number of executions do.
func (o *Observer) Lacks(ctx context.Context, executions int) bool {
	if !o.Active() {
		return false
	}
	w := o.Window(ctx, effect.Tested)
	w.Done = max(0, executions-o.JobsGivenUp())
	return o.Model().Lacks(w)
}

// AwaitWork waits for the work of some executions in the open window, and then until the service is quiet.
func (o *Observer) AwaitWork(ctx context.Context, executions int, late bool) {
	lag := Lag(o.bed.Target, o, late)
	within := service.ShownWithin + lag*time.Duration(1+executions)
	if len(o.bed.Companions) > 0 { // one may still be starting
		within += service.AskWithin
	}
	deferred := lag > 0 || len(o.bed.Companions) > 0
	missing := func() bool { return deferred && o.Lacks(ctx, executions) }
	o.awaitEnd(ctx, tracker.End{Missing: missing, Within: within, Quiet: max(lag, service.SampleEvery), AtMost: within})
}

// Watch returns since when nothing at all has changed, once that is long enough or ctx ends. It needs no controls.
func (o *Observer) Watch(ctx context.Context) (stillSince time.Time) {
	began := time.Now()
	seen, _ := tracker.End{Quiet: Lag(o.bed.Target, o, false), Changed: func() bool {
		o.mu.Lock()
		defer o.mu.Unlock()
		return len(o.collect(ctx)) > 0
	}}.Await(ctx)
	return began.Add(seen.Last)
}

// HasRested reports whether AwaitWork has nothing to wait for, given the result of Watch. That is zero without one.
func (o *Observer) HasRested(ctx context.Context, stillSince time.Time, executions int, late bool) bool {
	if stillSince.IsZero() || time.Since(stillSince) < Lag(o.bed.Target, o, late) {
		return false
	}
	return o.bed.Backlog(ctx) == 0 && !o.Busy(ctx) && !o.Lacks(ctx, executions)
}
