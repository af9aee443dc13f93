package observe

import (
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// Busy reports whether requests have had an effect since the last look.
func (o *Observer) Busy(ctx context.Context) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	changes := o.collect(ctx)
	return len(changes) > 0 && !o.Model().Quiet(effect.Window{End: time.Now(), Changes: changes})
}

// Lacks reports whether the open window has less work than a number of executions do.
func (o *Observer) Lacks(ctx context.Context, executions int) bool {
	if !o.Active() {
		return false
	}
	w := o.window(ctx, effect.Tested)
	w.Done = max(0, executions-o.JobsGivenUp(ctx))
	return o.Model().Lacks(w)
}

// CompareSoFar compares the open window with what a number of operations usually change.
func (o *Observer) CompareSoFar(ctx context.Context, n effect.Operations) effect.Comparison {
	if !o.Active() {
		return effect.Comparison{}
	}
	w := o.window(ctx, effect.Tested)
	w.Operations = n
	return o.Model().Compare(w)
}
