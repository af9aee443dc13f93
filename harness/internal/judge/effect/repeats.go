package effect

import (
	"maps"
	"slices"
)

// This file finds out whether a request without a key simply does its work again, as a log-in or a comment does.

// Repeats lists the work that a plain repetition does again: what is shown to be work, or else all that it changes if
// nothing is guarded against it.
func (m *Model) Repeats() (places []string) {
	unguarded := m.guardsNothing()
	for _, d := range m.controls.Differences {
		if d.During == Repetition && (d.Class == Effect || d.Usual && (d.Main || d.Steady && unguarded)) {
			places = append(places, d.Place.String())
		}
	}
	if len(places) > 0 || !unguarded || !m.showsAllWork() {
		return places
	}
	if replaced := m.setAnew(byOverwrite); len(replaced) > 0 {
		return replaced
	}
	if slices.ContainsFunc(m.changesOfExecutions(), func(a aspect) bool { return !m.isTimeOfAttempt(a) }) {
		return nil // the time of the last visit stands beside any work
	}
	return m.setAnew(byClock)
}

// guardsNothing reports whether a repetition leaves out nothing but byproducts.
func (m *Model) guardsNothing() bool {
	return !slices.ContainsFunc(m.effects(), func(a aspect) bool { return !m.isTimeOfAttempt(a) && !m.isByproduct(a) })
}

// isTimeOfAttempt reports whether an execution sets a first time, such as last_login, which a repetition replaces with
// its own. A repetition leaves paid_at alone.
func (m *Model) isTimeOfAttempt(a aspect) bool {
	return a.quantity == changed && slices.Contains(m.setAnew(byClock), a.Place.String())
}

// showsAllWork is false if an execution may do guarded work that no comparison has: in a session, in a job that has not
// run, at an unnamed address, or at a place that is in doubt.
func (m *Model) showsAllWork() bool {
	f := m.facts
	if !m.usable() || !f.Declared.NoEvidence || f.Declared.Shared {
		return false
	}
	if len(f.Missing)+len(m.controls.Differences)+len(m.controls.Uncompared)+len(m.editsOfExecutions()) > 0 {
		return false
	}
	isHidden := func(c Change) bool { return c.Store == Unnamed || m.IsJobRecord(c) }
	return !slices.ContainsFunc(m.fresh, func(w *measured) bool { return slices.ContainsFunc(w.Changes, isHidden) })
}

// setAnew lists the places of older rows that each execution writes, and at which a rule has set a write of a
// repetition aside. One repetition is enough, since a time in whole seconds may stay as it is.
func (m *Model) setAnew(by *rule) []string {
	written := inAll(m.fresh, func(w *measured) map[Place]bool {
		out := map[Place]bool{}
		for p := range w.postings {
			if p.Column != "" && !p.ofNewRow {
				out[p.Place] = true
			}
		}
		return out
	})
	found := map[string]bool{}
	for _, w := range m.repetitions[:m.ownRepetitions()] {
		for p := range w.postings {
			if written[p.Place] && (p.rule == by || m.ruleFor(p.aspect) == by) {
				found[p.Place.String()] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(found))
}
