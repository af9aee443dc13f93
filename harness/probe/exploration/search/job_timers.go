package search

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/timer"
)

// nameTimer gives a doubled call its cause, if no step of its schedule has made it, and the idle service does.
func (x *Searcher) nameTimer(s *schedule.Schedule) {
	calls := func(t schedule.Taken) bool { return t.Step.Store == schedule.HTTP }
	if x.Observer == nil || len(s.Outcome.Violated) == 0 || slices.ContainsFunc(s.Steps, calls) {
		return
	}
	name := "A timer"
	if kinds := explore.CallingTimers(x.Stage); len(kinds) == 1 {
		name += " in " + kinds[0]
	}
	timer.Explain(&s.Outcome.Violated[0], name, x.Observer.Facts().Controls)
}
