package measure

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/replay"
)

// MatchesControls ends a trial whose request has succeeded. It reports whether that has changed all places that a fresh
// request has changed among some controls.
func MatchesControls(ctx context.Context, r operation.Runner, controls []effect.Window) bool {
	ended, err := r.End(ctx, operation.Trial, operation.Sent{Executed: true})
	if err != nil || ended.Unfinished != nil || !r.Observer().Active() {
		return false
	}
	lacks := func(w effect.Window) bool {
		now := replay.Replayed{Changes: w.Changes, NotCompared: r.Testbed().Target.NotCompared, WithoutJobs: r.Observer().WithoutJobRecords}
		return !slices.ContainsFunc(controls, func(c effect.Window) bool {
			then := replay.Recorded{Changes: r.Observer().WithoutSessions(c.Changes)}
			return c.Kind == effect.Fresh && len(c.Changes) > 0 && !replay.Compare(then, now).Exists()
		})
	}
	if !lacks(ended.Window) {
		return true
	}
	r.Await(ctx, wait.While(func() bool { return lacks(r.Changes(ctx)) }, r.Traits().WorkWithin))
	return !lacks(r.Changes(ctx))
}

// RepeatsAnew follows MatchesControls. It reports whether a retry does work, although none did among some controls.
func RepeatsAnew(ctx context.Context, r operation.Runner, controls effect.Facts, retry func()) bool {
	model := effect.Classify(controls)
	if slices.ContainsFunc(controls.Controls, func(w effect.Window) bool { return w.Kind == effect.Repetition && len(model.Work(w)) > 0 }) {
		return false
	}
	r.EndWindow(ctx)
	retry()
	return len(model.Work(r.Changes(ctx))) > 0
}
