package replay

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
)

// Look is a request with the same status in a second recording. It was held back first, so that earlier work could end.
type Look struct {
	Changes []effect.Change
	Unrest  []effect.Change // what was still changing while it was held
}

// Foreign returns those of the missing places that a job, a timer or another test must have changed: no look shows
// them, and one shows the rest of the work. Without such a look, it returns none.
func (d Difference) Foreign(looks []Look) []Place {
	foreign, repeated := d.Missing, false
	for _, look := range looks {
		seen := placesOf(look.Changes)
		if slices.ContainsFunc(seen, func(p Place) bool { return p.Store == Unread }) {
			continue
		}
		own := lacking(placesOf(withoutCaches(look.Changes)), placesOf(look.Unrest))
		if d.isUnread() && len(lacking(own, d.replayed)) > 0 {
			return nil
		}
		foreign = lacking(foreign, own)
		repeated = repeated || !slices.ContainsFunc(d.shared, func(p Place) bool { return len(inTable(p, seen, d.shared)) == 0 })
	}
	if !repeated {
		return nil
	}
	return foreign
}
