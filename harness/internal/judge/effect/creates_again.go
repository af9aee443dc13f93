package effect

import "slices"

// CreatesAgain reports whether the controls show a second execution that neither late work nor a timer can explain.
// Several repetitions have changed the same places as each first request, and each was told the id of its own new row.
func CreatesAgain(m *Model) bool {
	if !m.usable() || m.ownRepetitions() < leastFresh {
		return false
	}
	all := slices.Concat(m.fresh, m.repetitions)
	places := func(w *measured) map[Place]bool {
		set := map[Place]bool{}
		for _, a := range aspectsOf(w) {
			if !m.exempt(a) && m.stores[a.Table] != Files { // a write to a file can show late, or not at all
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
	return slices.ContainsFunc(m.controls.Differences, func(d Difference) bool {
		return d.Class == Effect && d.During == Repetition && d.Column == "" && told[d.Table]
	})
}
