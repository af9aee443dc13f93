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

// IsForeign reports whether a job, a timer or another test must have changed the missing places: no look shows any of
// them, and one shows the rest of the work.
func (d Difference) IsForeign(looks []Look) bool {
	repeated := false
	for _, look := range looks {
		seen := placesOf(look.Changes)
		if slices.ContainsFunc(seen, func(p Place) bool { return p.Store == Unread }) {
			continue
		}
		own := lacking(placesOf(withoutCaches(look.Changes)), placesOf(look.Unrest))
		if d.isUnread() && len(lacking(own, d.replayed)) > 0 || len(lacking(d.Missing, own)) < len(d.Missing) {
			return false
		}
		repeated = repeated || !slices.ContainsFunc(d.shared, func(p Place) bool { return len(inTable(p, seen, d.shared)) == 0 })
	}
	return repeated
}
