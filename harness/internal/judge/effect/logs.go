package effect

import (
	"maps"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/facts/delta"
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

// notesAttempt reports whether the new rows of a repetition only tell of that attempt. They have other words than those of
// its execution, so the service knows that it is a repetition. Or they copy the whole request, apart from all other work.
func (m *Model) notesAttempt(table string, first, again *measured) bool {
	form := func(r *row) string { return m.formOf(r.store, table, delta.Flatten(r.last)) }
	isUsual := func(r *row) bool {
		return slices.ContainsFunc(first.newRows(table), func(old *row) bool { return form(old) == form(r) })
	}
	rows, request := again.newRows(table), first.request.values()
	if !m.stores[table].holdsRows() || first.replacesRows(table) { // such rows are not among its new ones, so no words can be compared
		return false
	}
	copies := len(request) > 1 && !slices.ContainsFunc(rows, func(r *row) bool { return !hasAll(delta.Flatten(r.last), request) })
	return !slices.ContainsFunc(rows, isUsual) || copies && len(m.effects()) > 0 && m.isApart(table)
}
