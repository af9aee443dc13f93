package effect

import "github.com/idemstorm/idemstorm/harness/internal/facts/delta"

// A client may hand in a token, a ticket or a voucher, and get a new one. Rows then come and go as in a queue, but they
// are the work.

// exchangedPlaces finds the columns in which each execution deletes a value of its request, and adds one of its answer.
func (m *Model) exchangedPlaces() map[Place]bool {
	return inAll(m.fresh, func(w *measured) map[Place]bool {
		handedIn, exchanged := map[Place]bool{}, map[Place]bool{}
		for _, r := range w.rows {
			if r.existed && r.gone && r.store.holdsRows() && !r.store.HoldsKeys() {
				for _, p := range m.placesOnlyIn(r, &w.request, &w.answer) {
					handedIn[p] = true
				}
			}
		}
		for _, r := range w.rows {
			if r.isNew() && len(handedIn) > 0 {
				for _, p := range m.placesOnlyIn(r, &w.answer, &w.request) {
					if handedIn[p] {
						exchanged[p] = true
					}
				}
			}
		}
		return exchanged
	})
}

// placesOnlyIn lists where a row has a text that is in one document and not in another. Numbers may be equal by chance.
func (m *Model) placesOnlyIn(r *row, one, other *document) (places []Place) {
	for at, text := range r.document().values() {
		if text != "" && text != null && delta.Parse(text).N == nil && one.hasMember(text) && !other.hasMember(text) {
			places = append(places, m.place(r.store, r.table, at))
		}
	}
	return places
}
