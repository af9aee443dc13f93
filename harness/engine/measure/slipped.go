package measure

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// hasSlipped reports whether the window of a fresh request has ended before some of its work. That work then falls into
// a repetition or into the next request, and another fresh request shows it too. If operations are exclusive, the next
// one erases it instead, so that only a later request shows it.
func hasSlipped(controls []effect.Window, exclusive bool, counts func(effect.Change) bool) bool {
	fresh := -1 // the latest one before i
	for i, w := range controls {
		others := slices.Concat(controls[:i], controls[i+1:])
		beginsAnew := exclusive && w.Kind == effect.Fresh
		mayHaveIt := fresh == i-1 || w.Kind == effect.Repetition
		for _, c := range w.Changes {
			shows := func(w effect.Window) bool { return w.Kind == effect.Fresh && hasKindOf(w, c) }
			if fresh < 0 || shows(controls[fresh]) {
				continue
			}
			if (beginsAnew || mayHaveIt && slices.ContainsFunc(others, shows)) && counts(c) {
				return true
			}
		}
		if w.Kind == effect.Fresh {
			fresh = i
		}
	}
	return false
}

// hasKindOf reports whether a window inserts, updates or deletes in the same table as a change does.
func hasKindOf(w effect.Window, c effect.Change) bool {
	return slices.ContainsFunc(w.Changes, func(d effect.Change) bool {
		return d.Table == c.Table && (d.Old == nil) == (c.Old == nil) && (d.New == nil) == (c.New == nil)
	})
}
