package effect

import (
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/facts/delta"
)

// mayHoldTokens reports whether each execution adds to a table a row that expires, and whose own text its answer hands
// out. A client that has lost that answer may get another token by logging in. But the row may also be a gift card.
func (m *Model) mayHoldTokens(table string) bool {
	lacksToken := func(w *measured) bool {
		rows := w.newRows(table)
		return len(rows) == 0 || !readRecord(rows[0].last, rows[0].id).endsAfter(w.End)
	}
	if len(m.fresh) == 0 || slices.ContainsFunc(m.fresh, lacksToken) {
		return false
	}
	r := m.fresh[0].newRows(table)[0]
	values := r.document().values()
	return slices.ContainsFunc(values.Paths(), func(at path) bool {
		p, text := m.place(r.store, r.table, at), values.Text(at)
		return delta.Parse(text).N == nil && !strings.Contains(r.id, text) && m.isTold(p) && !m.isHeldElsewhere(p)
	})
}
