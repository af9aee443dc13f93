package measure

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/sandbox/sleeps"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// OwnTimers tells the timers that only a repetition sets from those that other controls leave behind.
type OwnTimers struct {
	usual []string     // the sites of the others
	from  *sleeps.Mark // of the last control, unless that was a repetition
}

// Watch precedes a control. Its result follows the answer, and fires those timers, so that their work falls into the window.
func (t *OwnTimers) Watch(r operation.Runner, kind effect.Kind) (fire func(context.Context)) {
	preloads := testbed.Preloads(r.Testbed())
	mark := preloads.Mark()
	if t.from != nil {
		t.usual = append(t.usual, preloads.Pending(*t.from).Sites()...)
	}
	if t.from = nil; kind != effect.Repetition {
		t.from = &mark
		return func(context.Context) {}
	}
	return func(ctx context.Context) {
		own := slices.DeleteFunc(preloads.Pending(mark).Sites(), func(site string) bool {
			return slices.Contains(t.usual, site) || !slices.ContainsFunc(Timers(r), func(running sleeps.Timer) bool { return running.Site == site })
		})
		if len(preloads.Fire(ctx, own)) < len(own) {
			_ = r.Await(ctx, wait.Rest(0)) // the caller asks ctx
		}
	}
}
