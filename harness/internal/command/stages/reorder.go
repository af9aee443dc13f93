package stages

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/probe"
)

// This file changes the order of a plan, so that the likeliest harm comes first.

// indexOf finds a stage that is a part of the test; -1 for none.
func (a *agenda) indexOf(name string) int {
	return slices.IndexFunc(a.plan, func(s probe.Stage) bool { return s.Name == name && s.LeftOut == "" })
}

// advance moves a stage that has not begun to an earlier place in the plan, and reports whether it could.
func (a *agenda) advance(name string, to int) bool {
	from := a.indexOf(name)
	if to < 0 || from <= to || a.turns[from] != nil {
		return false
	}
	stage := a.plan[from]
	copy(a.plan[to+1:], a.plan[to:from])
	copy(a.turns[to+1:], a.turns[to:from])
	a.plan[to], a.turns[to] = stage, nil
	for n, t := range a.turns {
		if t != nil && t.index != n {
			t.index = n
		}
	}
	return true
}

// crashFirst puts the crash points before the searches, unless one of them has begun.
func (a *agenda) crashFirst() {
	search := slices.IndexFunc(a.plan, func(s probe.Stage) bool { return s.Demand == probe.Searches })
	if search >= 0 && a.turns[search] == nil && a.advance(probe.CrashPoints, search) {
		a.likely = probe.CrashPoints
	}
}

// mayPostpone reports whether the n-th stage is a search for which the crash points would have to wait.
func (a *agenda) mayPostpone(n int) bool {
	crash := a.indexOf(probe.CrashPoints)
	isFirst := a.plan[n].Name == probe.Explore && a.postponed == nil && a.likely == ""
	return isFirst && a.handsOn() && crash > n && a.turns[crash] == nil
}

// postpone lets a search begin anew after the crash points.
func (a *agenda) postpone(search *turn) {
	a.turns[search.index] = nil
	a.postponed = search
	a.advance(probe.CrashPoints, search.index)
}

// resume adds the time and the cost of a postponed turn of the same stage. That turn may be nil.
func (t *turn) resume(postponed *turn) {
	if postponed != nil && postponed.StageName == t.StageName {
		t.began = t.began.Add(-postponed.Took)
		t.spent.add(postponed.spent.total())
	}
}
