package controls

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/measure"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/sandbox/sleeps"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// watchTimers precedes a control. Its result follows the answer, and fires the timers that only a repetition sets, so
// that their work falls into its window.
func (l *Learner) watchTimers(kind effect.Kind) (fire func(context.Context)) {
	preloads := testbed.Preloads(l.bed)
	mark := preloads.Mark()
	if l.timers.from != nil {
		l.timers.usual = append(l.timers.usual, preloads.Pending(*l.timers.from).Sites()...)
	}
	if l.timers.from = nil; kind != effect.Repetition {
		l.timers.from = &mark
		return func(context.Context) {}
	}
	return func(ctx context.Context) {
		own := slices.DeleteFunc(preloads.Pending(mark).Sites(), func(site string) bool {
			return slices.Contains(l.timers.usual, site) || !slices.ContainsFunc(measure.Timers(l.ops), func(t sleeps.Timer) bool { return t.Site == site })
		})
		if len(preloads.Fire(ctx, own)) < len(own) {
			_ = l.ops.Await(ctx, wait.Rest(0)) // the caller asks ctx
		}
	}
}

// usualTimers are those that other controls than repetitions leave behind.
type usualTimers struct {
	usual []string     // their sites
	from  *sleeps.Mark // of the last control, if it is such a one
}
