package probe

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/scenarios"
)

// A short test keeps a scenario only for what neither the orders nor the crash points can show. The others join after
// all if the crash points cannot reach the whole work.

// shortShare is the part of its keys that a scenario without faults keeps: one in so many.
const shortShare = 3

// shorten returns the stage of a scenario for a short test.
func (t *Test) shorten(stage Stage, planned run.Options) Stage {
	promises := func(situations ...contract.Situation) bool {
		return slices.ContainsFunc(situations, func(s contract.Situation) bool {
			return t.Target.StatedContract().Promise(s).Does != contract.Unstated
		})
	}
	switch name := stage.Name; {
	case name == "stalled-worker":
		return t.withAgedClaims(stage)
	case stage.LeftOut != "", name == "answers":
	case !run.CanShare(planned.Scenario.Faults): // it harms the server of a store, which no crash point does
	case name == "race", name == "mismatch":
		stage.Run = t.withFewerKeys(planned)
	case name == "in-flight" && promises(contract.SameInFlight, contract.OtherInFlight):
		planned.Scenario.Workload.Phases = planned.Scenario.Workload.Phases[:1] // the others let time pass
		stage.Run = t.scenario(planned)
	case t.Target.Consumes() && hasOutage(planned.Scenario):
	default:
		stage.LeftOut, stage.Follows = combined.OnlyThorough, combined.Kills
		stage.Joins = func(known calibration.Calibration) bool { return !known.StruckAll }
	}
	return stage
}

// hasOutage reports whether a store or another service stays away, so that a consumer may use up its redeliveries.
func hasOutage(s scenarios.Scenario) bool {
	for _, f := range s.Faults {
		if f.Kind == "path-refuse" || f.Kind == "provider-down" {
			return true
		}
	}
	return false
}

// withFewerKeys runs a part of a scenario, unless the explorer cannot order the steps of the service.
func (t *Test) withFewerKeys(planned run.Options) Run {
	fewer := planned
	fewer.Scenario.Workload.Phases = nil
	for _, ph := range planned.Scenario.Workload.Phases {
		ph.Keys = (ph.Keys + shortShare - 1) / shortShare
		fewer.Scenario.Workload.Phases = append(fewer.Scenario.Workload.Phases, ph)
	}
	return func(ctx context.Context, turn Turn) (Outcome, error) {
		if turn.Known.Serving.Stepless {
			return t.scenario(planned)(ctx, turn)
		}
		return t.scenario(fewer)(ctx, turn)
	}
}

// withAgedClaims lets the stage of stalled requests follow the crash points. If those could age a claim, so does it.
func (t *Test) withAgedClaims(stage Stage) Stage {
	if stage.LeftOut != "" || t.Target.Start.Replicas == 1 {
		return stage
	}
	waiting := stage.Run
	stage.Demand, stage.Follows = Crashes, combined.Kills
	stage.Run = func(ctx context.Context, turn Turn) (Outcome, error) {
		if !turn.Known.ClaimsAge {
			return waiting(ctx, turn)
		}
		return t.stallInRounds(ctx, turn)
	}
	return stage
}
