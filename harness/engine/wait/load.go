package wait

import (
	"context"
	"fmt"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/testbed/tracker"
)

// effectsAtMost bounds the wait for a queue that is still being worked off.
const effectsAtMost = 5 * time.Minute

// load waits for many operations in one window. Under load a queue may take longer than for a single request, so each
// new effect begins the wait anew.
type load struct{ *Work }

func (w load) Wait(ctx context.Context, _ Purpose, sent Sent) (Completion, error) {
	switch f := w.Profile(); {
	case sent.Executions > 0:
		w.awaitExecutions(ctx, sent.Executions)
	case f.Lag() == 0 && w.window.ReadsInFull(): // a look costs more than the wait that it would end
	default:
		w.awaitQuiet(ctx, tracker.End{Quiet: max(f.silence(Load), service.SampleEvery), AtMost: effectsAtMost})
	}
	return Completion{}, nil
}

// awaitExecutions waits for the work of some executions, and then until the service is quiet.
func (w load) awaitExecutions(ctx context.Context, executions int) {
	lag := w.Profile().silence(Load)
	within := service.ShownWithin + lag*time.Duration(1+executions)
	if w.Profile().Companions { // one may still be starting
		within += service.AskWithin
	}
	deferred := lag > 0 || w.Profile().Companions
	missing := func() bool { return deferred && w.window.Lacks(ctx, executions) }
	w.awaitQuiet(ctx, tracker.End{Missing: missing, Within: within, Quiet: max(lag, service.SampleEvery), AtMost: within})
}

// awaitQuiet adds the queues and the changes to the signs of an end, and notes if it does not come.
func (w load) awaitQuiet(ctx context.Context, end tracker.End) {
	end.Queues = w.service
	end.Changed = func() bool { return w.window.Busy(ctx) }
	seen, _ := end.Await(ctx) // the caller asks ctx
	if seen.Restless {
		w.window.Missing(fmt.Sprintf("the service still changed its data %v after the last %s",
			end.AtMost, w.service.Target().Words().Request))
	}
}
