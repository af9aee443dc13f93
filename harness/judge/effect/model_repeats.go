package effect

import "slices"

// This file finds out whether a request without a key simply does its work again, as a log-in or a comment does.

// Repeats lists the work that a plain repetition does again: what is shown to be work, or else all that it changes if
// nothing is guarded against it.
func (m *Model) Repeats() (places []string) {
	unguarded := m.byproducts.guardsNothing()
	for _, d := range m.baseline.comparison.Differences {
		if d.During == Repetition && (d.Class == Effect || d.Usual && (d.Main || d.Steady && unguarded)) {
			places = append(places, d.Place.String())
		}
	}
	if len(places) > 0 || !unguarded || !m.showsAllWork() {
		return places
	}
	if replaced := m.rules.setAnew(byOverwrite); len(replaced) > 0 {
		return replaced
	}
	if slices.ContainsFunc(m.controls.changesOfExecutions(), func(a aspect) bool { return !m.byproducts.isTimeOfAttempt(a) }) {
		return nil // the time of the last visit stands beside any work
	}
	return m.rules.setAnew(byClock)
}

// showsAllWork is false if an execution may do guarded work that no comparison has: in a session, in a job that has not
// run, at an unnamed address, or at a place that is in doubt.
func (m *Model) showsAllWork() bool {
	f := m.facts
	if !m.controls.usable() || !f.Declared.NoEvidence || f.Declared.Shared {
		return false
	}
	if len(f.Missing)+len(m.baseline.comparison.Differences)+len(m.baseline.comparison.Uncompared)+len(m.sessions.editsOfExecutions()) > 0 {
		return false
	}
	isHidden := func(c Change) bool { return c.Store == Unnamed || m.jobs.has(c) }
	return !slices.ContainsFunc(m.controls.fresh, func(w *measured) bool { return slices.ContainsFunc(w.Changes, isHidden) })
}

// CreatesAgain reports whether the controls show a second execution that neither late work nor a timer can explain.
// Several repetitions have changed the same places as each first request, and each was told the id of its own new row.
func CreatesAgain(m *Model) bool {
	if !m.controls.usable() || len(m.controls.ownRepetitions()) < leastFresh {
		return false
	}
	all := slices.Concat(m.controls.fresh, m.controls.repetitions)
	places := func(w *measured) map[Place]bool {
		set := map[Place]bool{}
		for _, a := range aspectsOf(w) {
			if !m.rules.exempt(a) && m.tables.stores[a.Table] != Files { // a write to a file can show late, or not at all
				set[a.Place] = true
			}
		}
		return set
	}
	common := inAll(all, places)
	if slices.ContainsFunc(all, func(w *measured) bool { return len(places(w)) != len(common) }) {
		return false
	}
	told := inAll(all, (*measured).toldRows)
	return slices.ContainsFunc(m.baseline.comparison.Differences, func(d Difference) bool {
		return d.Class == Effect && d.During == Repetition && d.Column == "" && told[d.Table]
	})
}
