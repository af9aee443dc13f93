package operation

import (
	"context"
	"fmt"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/tracker"
	"github.com/idemstorm/idemstorm/scenarios"
)

// This file ends a window with many operations. Under load a queue may take longer than for a single request, so each
// new effect begins the wait anew.

// effectsAtMost bounds the wait for a queue that is still being worked off.
const effectsAtMost = 5 * time.Minute

// DefersWork reports whether load may leave work after its answers.
func (r *Runner) DefersWork() bool { return r.silence(Load) > 0 || r.DeclaresWork() }

func (r *Runner) awaitLoad(ctx context.Context, sent Sent) (unfinished, err error) {
	switch {
	case sent.Traffic != nil:
		return r.awaitTraffic(ctx, sent.Traffic)
	case sent.Executions > 0:
		r.awaitExecutions(ctx, sent.Executions)
	case !r.Lags() && r.observer.ReadsInFull(): // a look costs more than the wait that it would end
	default:
		r.awaitQuiet(ctx, tracker.End{Quiet: max(r.silence(Load), service.SampleEvery), AtMost: effectsAtMost})
	}
	return nil, nil
}

// awaitExecutions waits for the work of some executions, and then until the service is quiet.
func (r *Runner) awaitExecutions(ctx context.Context, executions int) {
	if r.way().Rewinds { // each one has taken the last one back
		executions = 1
	}
	lag := r.silence(Load)
	within := service.ShownWithin + lag*time.Duration(1+executions)
	if len(r.bed.Companions) > 0 { // one may still be starting
		within += service.AskWithin
	}
	deferred := lag > 0 || len(r.bed.Companions) > 0
	missing := func() bool { return deferred && r.observer.Lacks(ctx, executions) }
	r.awaitQuiet(ctx, tracker.End{Missing: missing, Within: within, Quiet: max(lag, service.SampleEvery), AtMost: within})
}

// awaitQuiet adds the queues and the changes to the signs of an end, and notes if it does not come.
func (r *Runner) awaitQuiet(ctx context.Context, end tracker.End) {
	end.Queues = r.bed
	end.Changed = func() bool { return r.observer.Busy(ctx) }
	if seen, _ := end.Await(ctx); seen.Restless { // the caller asks ctx
		r.observer.Missing(fmt.Sprintf("the service still changed its data %v after the last %s", end.AtMost, r.bed.Target.Words().Request))
	}
}

// SetUpAside sends setup requests in the middle of load, and leaves their work out of the open window. duplicates says
// that the window has some, whose late effects must stay in it.
func (r *Runner) SetUpAside(ctx context.Context, duplicates bool, setUp func() error) error {
	if duplicates && r.Lags() {
		r.awaitQuiet(ctx, tracker.End{Quiet: r.lag(), AtMost: effectsAtMost})
	}
	return r.observer.Without(ctx, func() error {
		if err := setUp(); err != nil {
			return err
		}
		return service.Pause(ctx, r.lag())
	})
}

// AwaitAbandoned waits for requests whose clients have gone, at the measured pace of the service.
func (r *Runner) AwaitAbandoned(ctx context.Context, pace scenarios.Pace) {
	r.awaitQuiet(ctx, tracker.End{Quiet: max(2*service.SampleEvery, pace.Request), AtMost: service.AskWithin})
}

// AwaitEvidenceOfLoad waits for as long as the evidence lacks executions, and shows more and more of them.
func (r *Runner) AwaitEvidenceOfLoad(ctx context.Context, look func() (shown int, complete bool)) {
	const atMost = 30 * time.Second
	until, patience := time.Now().Add(atMost), max(service.ShownWithin, r.effects())
	for before, changed := 0, time.Now(); ; {
		shown, complete := look()
		if shown != before {
			before, changed = shown, time.Now()
		}
		if complete || time.Since(changed) >= patience || time.Now().After(until) || service.Pause(ctx, service.Promptly) != nil {
			return
		}
	}
}
