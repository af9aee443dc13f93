package probe

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/engine/workload"
	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
	"github.com/idemstorm/idemstorm/harness/internal/judge/duty"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/probe/run"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/fault"
	"github.com/idemstorm/idemstorm/scenarios"
)

// scenariosProbe sends the traffic of each scenario that fits any service.
var scenariosProbe = Probe{Kind: combined.Run, Plan: planScenarios, Judge: judgeScenario}

func planScenarios(t *Test) (stages []Stage, err error) {
	general, err := scenarios.General(t.Target)
	for n, s := range general {
		o := run.Options{Scenario: s, Ref: s.Name, Seed: t.Seed + uint64(n), Among: true} // the seed gives it keys of its own
		stage := Stage{Name: s.Name, Demand: demandOf(s), Run: t.scenario(o), CoveredBy: t.lastCrashes()}
		if s.Name == "race" { // it is shorter once all orders have passed
			stage.Follows = t.wholeSearch()
		}
		if why := s.CheckTarget(t.Target); why != nil {
			stage.LeftOut = why.Error()
			if lacksOnlyLifetime(s, t.Target) {
				stage.Follows, stage.Joins = t.lastCrashes(), calibration.Calibration.ClaimEnds
				stage.Demand, stage.Run = Crashes, t.stallInRounds
			}
		}
		if t.Short {
			stage = t.shorten(stage, o)
		}
		if s.Name != "mismatch" || stage.LeftOut == "" || t.Target.ClientsChooseKeys() { // otherwise no key has two bodies
			stages = append(stages, stage)
		}
	}
	return stages, err
}

func demandOf(s scenarios.Scenario) Demand {
	situations := slices.ContainsFunc(s.Workload.Phases, func(ph workload.Phase) bool { return ph.Shape == "situations" })
	if situations || s.NeedsHold() {
		return SendsFew
	}
	return SendsLoad
}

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

func kills(s scenarios.Scenario) bool {
	return slices.ContainsFunc(s.Faults, func(f fault.Spec) bool { return f.Kind == "replica-kill" })
}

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

func judgeScenario(s *combined.Stage, dir string, a Answers) error {
	judged, err := run.JudgeDeclared(dir, a.Declare)
	if err == nil {
		s.Run = &judged
	}
	return err
}
