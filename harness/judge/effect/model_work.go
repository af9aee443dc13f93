package effect

import "slices"

// MainTables lists the tables by which an execution is known: those of its main effect, or else all of its usual work.
func (m *Model) MainTables() (tables []string) {
	usual := m.baseline.usualWork()
	if slices.ContainsFunc(usual, m.work.isMain) {
		usual = slices.DeleteFunc(usual, func(p Place) bool { return !m.work.isMain(p) })
	}
	for _, p := range usual {
		tables = append(tables, p.Table)
	}
	return slices.Compact(slices.Sorted(slices.Values(tables)))
}

// LastingTables are the MainTables whose rows stay.
func (m *Model) LastingTables() []string {
	return slices.DeleteFunc(m.MainTables(), func(table string) bool {
		return m.queues.drained[table] || m.tables.expires[table] || !m.tables.stores[table].holdsRows() ||
			talliesOf(m.controls.fresh, rowsOf(table, removed)).some((*tally).nonzero)
	})
}

// Work lists the places at which a window has changes that belong to an execution.
func (m *Model) Work(w Window) []Place {
	got := m.meter.measure(&w, w.Changes)
	return m.baseline.workAmong(slices.DeleteFunc(aspectsOf(got), func(a aspect) bool {
		return !got.of(a).nonzero() || a.quantity != added && !got.of(a).existing && !m.controls.isBegunOrExtended(a)
	}))
}

// PlaceOf is the place of a column of a change. holdsWork is false if that may change with each attempt.
func (m *Model) PlaceOf(c Change, column string) (p Place, holdsWork bool) {
	p = m.names.place(c.Store, m.names.table(c), path{Column: column})
	overwritten := m.rules.overwrites[overwrite{p, false}] != nil || m.rules.overwrites[overwrite{p, true}] != nil
	if m.declared.SetsAside(c) {
		return p, false
	}
	return p, !m.declared.ignores(p) && !slices.Contains(m.baseline.repeated, p.String()) && !overwritten
}

// UsualWork lists the places that each execution changes, and no repetition does.
func (m *Model) UsualWork() []Place { return m.baseline.usualWork() }

// OnlyKeyIn names the table in which an execution saves its key, if it is seen to do nothing else; otherwise "".
func (m *Model) OnlyKeyIn() string { return m.work.onlyKeyIn() }

// BooksBack reports whether a window has booked a new row back, in the table of a place.
func (m *Model) BooksBack(w Window, p Place) bool {
	for i := range m.bookings.reversals(&w, w.Changes) {
		if m.names.table(w.Changes[i]) == p.Table {
			return true
		}
	}
	return false
}

// WorksBesideCalls reports whether an execution does more than call other services and keep its answer.
func (m *Model) WorksBesideCalls() bool {
	return slices.ContainsFunc(m.work.effects(), func(a aspect) bool { return m.tables.stores[a.Table] != Calls })
}

// OneRequest says what a fresh request does, such as "adds 1 row to orders" and "takes 25 from accounts.balance".
func (m *Model) OneRequest() (list []string) {
	for _, a := range m.describer.actions() {
		list = append(list, a.text)
	}
	return list
}

// Numbered lists the tables that got rows from the changes.
func Numbered(changes []Change) (tables []string) {
	for _, c := range changes {
		if c.Old == nil {
			addLine(&tables, c.Table)
		}
	}
	return tables
}
