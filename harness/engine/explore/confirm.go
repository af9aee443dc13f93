package explore

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// confirmer is a System in which a violation may have another cause than its schedule. See Scenario.Confirm.
type confirmer interface {
	confirm(reproduces func() bool) bool
}

func (s stageSystem) confirm(reproduces func() bool) bool {
	return s.scenario.Confirm == nil || s.scenario.Confirm(reproduces)
}

// confirmed returns the outcome of a schedule, without the costly violations if they need a confirmation and have none.
// So the search goes on where it is.
func (s *search) confirmed(ctx context.Context, t Trace) schedule.Outcome {
	costly := slices.IndexFunc(t.Outcome.Violated, func(v schedule.Violation) bool { return !v.Minor })
	system, asks := s.system.(confirmer)
	if !asks || costly < 0 || !s.isWorst(t) && s.knowsHarms(t.Outcome.Violated[costly]) {
		return t.Outcome
	}
	reproduces := func() bool {
		if s.reproduces(ctx, t) {
			return true
		}
		// A replay follows a few switches more surely than many.
		return t.walk != nil && t.walk.made > 1 && s.reproduces(ctx, s.shrink(ctx, t, t.Outcome.Violated[costly].Invariant))
	}
	if !system.confirm(reproduces) {
		t.Outcome.Violated = slices.DeleteFunc(slices.Clone(t.Outcome.Violated), func(v schedule.Violation) bool { return !v.Minor })
	}
	return t.Outcome
}

// knowsHarms reports whether an earlier schedule has done the same harms. Others count even if those are accepted.
func (s *search) knowsHarms(v schedule.Violation) bool {
	return slices.ContainsFunc(s.result.Outcomes, func(c schedule.OutcomeCount) bool {
		return slices.ContainsFunc(c.Outcome.Violated, func(known schedule.Violation) bool { return result.SameHarms(known, v) })
	})
}

// reproduces reports whether a schedule has as severe a violation twice more.
func (s *search) reproduces(ctx context.Context, t Trace) bool {
	const wanted, tries = 2, 6 // a replay may show nothing, as when the server sends other statements
	wrong := 0
	for n := 0; n < tries && wrong < wanted && ctx.Err() == nil; n++ {
		again, err := Replay(ctx, unhurried(s.system), newSchedule(t))
		if err != nil {
			continue
		}
		if result.Severity(again.Outcome.Violated) < result.Severity(t.Outcome.Violated) {
			return false
		}
		wrong++
	}
	return wrong == wanted
}

// unhurried is the system in which a schedule shows all its steps.
func unhurried(system System) System {
	if h, is := system.(hurried); is {
		return h.stageSystem
	}
	return system
}

// lastingNotes are those of a schedule that come again when it is replayed. A timer that runs seldom may have fallen into it.
func (s *search) lastingNotes(ctx context.Context, t Trace) []string {
	system, isStaged := unhurried(s.system).(stageSystem)
	if len(t.Notes) == 0 || len(s.result.Open) > 0 || len(t.Outcome.Violated) > 0 || !isStaged || !system.stage.OrdersJobs() {
		return t.Notes
	}
	again, err := play(ctx, system, &replayer{saved: newSchedule(t)})
	if err != nil || len(again.Outcome.Violated) > 0 {
		return t.Notes
	}
	return again.Notes
}
