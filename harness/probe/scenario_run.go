package probe

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
)

// This file fits a planned scenario to what the earlier stages have found out.

// scenario runs a scenario with the target as the check has left it.
func (t *Test) scenario(planned run.Options) Run {
	return func(ctx context.Context, turn Turn) (Outcome, error) {
		o := planned
		o.Target = turn.Target
		return t.runScenario(ctx, turn, o)
	}
}

func (t *Test) runScenario(ctx context.Context, turn Turn, o run.Options) (Outcome, error) {
	s, way := o.Scenario, turn.Known.Renewal()
	if way.NoLoad {
		return t.withoutLoad(ctx, turn)
	}
	if check := turn.Known.Check; check != nil && s.StrikesOnly(check.Unused) {
		return leftOut("the service has sent nothing to the store that it strikes"), nil
	}
	if turn.Known.Idle != nil && s.StrikesOnly([]fault.Target{fault.Workers}) {
		return leftOut("the request leaves no work to a worker"), nil
	}
	if kills(s) && keepsAllInMemory(turn) {
		out := leftOut("the service keeps all its state in memory, so a kill ends its work together with its keys")
		out.NotChecked = []string{"kills, since " + out.NotRun}
		return out, nil
	}
	if turn.Known.LosesSetup {
		s.Faults = slices.DeleteFunc(slices.Clone(s.Faults), func(f fault.Spec) bool { return endsServer(f) && f.Optional })
		o.Scenario = s
		if slices.ContainsFunc(s.Faults, endsServer) {
			return leftOut("a kill ends what the setup has made, such as a session"), nil
		}
	}
	o.Dir, o.Progress, o.Again = turn.Dir, turn.Progress, t.again(o.Again)
	shares := turn.reuses() && !way.Rewinds && run.CanShare(s.Faults) // load needs controls whose work stays
	if shares && turn.Covered {
		o.Scenario = s.WithoutCrashPoints()
	}
	lender := run.Lender{Pool: turn.Pool, Known: turn.Known, Shares: shares, Last: turn.Last}
	lender.AllKeys = s.Name == "race" && t.owes(duty.Race) && hasUnorderedWork(turn.Known.Serving)
	return t.runConfirmed(ctx, turn, lender, o)
}

// hasUnorderedWork reports whether only load can show some races of a service.
func hasUnorderedWork(s calibration.Serving) bool { return s.Stepless || s.OtherStores }

func endsServer(f fault.Spec) bool {
	return f.Kind == "replica-kill" || f.Kind == "replica-kill-after-effects" || f.Kind == "replica-restart"
}

// keepsAllInMemory reports whether an execution leaves nothing outside its process: no change, no call and no evidence.
func keepsAllInMemory(turn Turn) bool {
	work, serving := turn.Known.Work, turn.Known.Serving
	if work == nil || !serving.Stepless || serving.OtherStores || len(turn.Target.Evidence.Sources()) > 0 {
		return false
	}
	return !slices.ContainsFunc(work.Facts.Controls, func(w effect.Window) bool { return len(w.Changes) > 0 })
}
