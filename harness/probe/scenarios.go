package probe

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/probe/run"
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

func judgeScenario(s *combined.Stage, dir string, a Answers) error {
	judged, err := run.JudgeDeclared(dir, a.Declare)
	if err == nil {
		s.Run = &judged
	}
	return err
}
