package effect

import (
	"maps"
	"slices"
)

// This file is about rows that may be a log of the work. Such a row names its operation as well as that of an outbox does.

var assumedLog = assumedWork("Its rows are committed apart from the main effect, and nothing acts on them, so they may be a log.")

// mayBeLogEntry reports whether a missing or extra row proves nothing. A log may lose an entry, and note each try in other
// words. The same row twice is work that was done again.
func (c *comparer) mayBeLogEntry(a aspect, d Difference) bool {
	if a.quantity != added || d.Carries || d.More && c.twins(a.Table) != nil || !c.isApart(a.Table) {
		return false
	}
	return len(c.toldTables()) > 0 // only an id in the answer shows which rows are the main effect
}

// isApart reports whether each execution commits a row of a table without its main effect, and never changes that row.
func (m *Model) isApart(table string) bool {
	if !m.stores[table].holdsRows() || m.drained[table] {
		return false
	}
	isMain := func(w write) bool { return m.isMain(w.Place) }
	return !slices.ContainsFunc(m.fresh, func(w *measured) bool {
		apart := false
		for _, writes := range m.transactions(w) {
			apart = apart || writes[write{Place{Table: table}, added}] && !slices.ContainsFunc(slices.Collect(maps.Keys(writes)), isMain)
		}
		return !apart || slices.ContainsFunc(w.newRows(table), func(r *row) bool { return len(r.cells) > 0 })
	})
}
