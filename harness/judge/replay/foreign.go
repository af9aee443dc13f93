package replay

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// Look is a request with the same status in a second recording. It was held back first, so that earlier work could end.
type Look struct {
	Changes []effect.Change
	Unrest  []effect.Change // what was still changing at the end of that time
	Others  []effect.Change // what changed while it was held, if no request of its route had succeeded yet
}

// IsForeign reports whether a job, a timer or another test has changed the missing places: each has changed before the
// route could have caused that, no look shows one of them, and one shows the rest of the work. That a change does not
// come again proves nothing by itself, since it may be late.
func (d Difference) IsForeign(looks []Look) bool {
	repeated := false
	var others []effect.Change
	for _, look := range looks {
		others = append(others, look.Others...)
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
	return repeated && (d.isUnread() || len(lacking(d.Missing, placesOf(others))) == 0)
}
