package probe

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/engine/workload"
	"github.com/idemstorm/idemstorm/harness/internal/facts/history"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/probe/exploration"
	"github.com/idemstorm/idemstorm/harness/internal/probe/run"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/scenarios"
)

// If a claim expires, a slow request may commit after a retry has taken over its key. The crash points see claims
// expire, so a test can try that although the target file states no lock_lifetime.

// lacksOnlyLifetime reports whether a scenario holds requests, and would fit a target with a lock_lifetime.
func lacksOnlyLifetime(s scenarios.Scenario, t target.Target) bool {
	unstated := t.LockLifetime == ""
	t.LockLifetime = "1s"
	return unstated && s.NeedsHold() && s.CheckTarget(t) == nil
}

func hasSeenTakeover(known calibration.Calibration) bool { return known.Takeover > 0 }

// stallInRounds holds one request at a time, whose claim lasts for at most lifetime. Without a takeover, its stage is left out.
func (t *Test) stallInRounds(ctx context.Context, turn Turn, lifetime time.Duration) (Outcome, error) {
	keptOut := false
	out, err := t.inRounds(ctx, turn, CrashPoints+","+turn.StageName, func(ctx context.Context, x *exploration.Exploration) (r schedule.Result, err error) {
		r, keptOut, err = exploration.StallInRounds(ctx, x, lifetime, t.Short)
		return r, err
	})
	if err == nil && keptOut && out.Orders.Exit() == verdict.ExitHeld {
		out.Orders, out.LeftOut = nil, true
		out.NotRun = fmt.Sprintf("no retry took over the key of a held request; if its claim lasts longer than %s, write that under lock_lifetime", lifetime.Round(time.Second))
	}
	return out, err
}

// afterTakeover runs such a scenario with the time that the crash points have seen.
func (t *Test) afterTakeover(planned run.Options) Run {
	return func(ctx context.Context, turn Turn) (Outcome, error) {
		after, o := turn.Known.Takeover, planned
		o.Target = turn.Target
		o.Target.LockLifetime, o.Again = after.Round(100*time.Millisecond).String(), TestCommand(t.File)+" --only crash-points,"+o.Ref
		o.Scenario.Invariants = []string{"at-most-once"} // the time is only an upper bound, so no retry has to take over
		o.Scenario.Workload.Phases = slices.DeleteFunc(slices.Clone(o.Scenario.Workload.Phases), func(ph workload.Phase) bool {
			return ph.Stall == history.StallKill // the crash points have done that
		})
		return t.runScenario(ctx, turn, o)
	}
}
