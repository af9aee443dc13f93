package explore

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// isStray reports whether a statement is one of a timer that runs too seldom to be recorded, and touches nothing that
// others touch. It shows by coming while the request of its process cannot send anything. The caller holds mu.
func (r *scheduleRun) isStray(g *gate, step schedule.Step) bool {
	s, owner := r.stage, g.owner()
	if step.InTransaction || step.Kind == schedule.Commit || owner < 0 || owner >= len(r.actors) || s.Long() {
		return false
	}
	a, form := r.actors[owner], textOf(step)
	cannotSend := r.finished(a) || a.play == nil && !a.runs()
	sentAlone := s.shape.has(form)
	s.mu.Lock()
	defer s.mu.Unlock()
	if known := slices.Contains(s.strays, form); !known && (!cannotSend || sentAlone) {
		return false
	}
	for other, touched := range s.touches {
		if other != form && !slices.Contains(s.strays, other) && !schedule.Independent(s.touches[form], touched) {
			return false
		}
	}
	s.strays = schedule.AddNew(s.strays, form)
	return true
}

// has reports whether the measured request has sent a form, or none was measured.
func (s *shape) has(form string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.times == nil || s.times[form] > 0
}
