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
	return !c.holdsValueOfRequest(a.Table) || c.soundsLikeBookkeeping(a.Place)
}

// isApart reports whether each execution commits a row of a table without its main effect, and never changes that row.
// Only an id in the answer shows what the main effect is.
func (m *Model) isApart(table string) bool {
	if len(m.toldTables()) == 0 || !m.stores[table].holdsRows() || m.drained[table] {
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

// rewords reports whether no new row of a repetition has the form of one of its execution. The service then knows that it
// is a repetition.
func (m *Model) rewords(table string, first, again *measured) bool {
	form := func(r *row) string { return m.formOf(r.store, table, flatten(r.last)) }
	return m.stores[table].holdsRows() && !slices.ContainsFunc(again.newRows(table), func(r *row) bool {
		return slices.ContainsFunc(first.newRows(table), func(old *row) bool { return form(old) == form(r) })
	})
}
