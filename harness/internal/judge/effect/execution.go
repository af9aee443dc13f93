package effect

import (
	"maps"
	"slices"
)

// Decide finds out from the changes what became of an operation without a success: it is executed if none of its work
// is missing. Otherwise a refused one has failed, and must have left no part of that work.
func (m *Model) Decide(w Window) (decided Window, executed bool) {
	refused, taken := w.Refused, w.Taken
	if refused+taken == 0 || !m.usable() {
		return w, false
	}
	w.Refused, w.Taken = 0, 0
	if m.workInSession() != "" && len(m.UsualWork()) == 0 { // nothing that is compared could be missing
		w.Open += refused + taken
		return w, false
	}
	done := w
	if done.Done += refused + taken; m.Compare(done).Lacks() {
		w.Failed, w.Open = w.Failed+refused, w.Open+taken
		return w, false
	}
	if done.Done, done.Open = done.Done+w.Open, 0; w.Open > 0 && m.Compare(done).Lacks() { // the work may be another operation's
		w.Open += refused + taken
		return w, false
	}
	return done, true
}

// transactions lists the kinds of writes in each transaction of a window. Stores without transactions are left out.
func (m *Model) transactions(w *measured) map[string]map[write]bool {
	out, now := map[string]map[write]bool{}, newClock(m.facts.Started, w.End)
	for i, c := range w.Changes {
		if c.Tx == "" {
			continue
		}
		tx := transactionOf(w.Changes, i)
		if out[tx] == nil {
			out[tx] = map[write]bool{}
		}
		for _, kind := range m.writesOf(c, now) {
			out[tx][kind.write] = true
		}
	}
	return out
}

// marksOfExecutions lists, for each transaction of an execution, its writes that every fresh request makes and no
// repetition does. If it adds or removes rows, these are enough: an update may happen to change nothing.
func (m *Model) marksOfExecutions() (marks [][]write) {
	allWrites := func(w *measured) map[write]bool {
		all := map[write]bool{}
		for _, writes := range m.transactions(w) {
			maps.Copy(all, writes)
		}
		return all
	}
	usual := inAll(m.fresh, allWrites)
	for _, w := range m.repetitions {
		for kind := range allWrites(w) {
			delete(usual, kind)
		}
	}
	for _, writes := range m.transactions(m.fresh[0]) {
		mark := slices.DeleteFunc(slices.Collect(maps.Keys(writes)), func(kind write) bool { return !usual[kind] })
		counts := func(kind write) bool { return !m.exempt(aspect{Place: kind.Place, quantity: kind.quantity}) }
		if rows := slices.DeleteFunc(slices.Clone(mark), func(kind write) bool { return kind.quantity == changed }); slices.ContainsFunc(rows, counts) {
			mark = rows
		}
		if slices.ContainsFunc(mark, counts) {
			marks = append(marks, mark)
		}
	}
	return marks
}

// beside is what a window writes outside the transactions of its executions.
type beside struct {
	transactions map[string]bool
	places       map[Place]bool
}

// besideExecutions finds it. A kind of transaction that occurs more often than there are operations belongs to none.
func (c *comparer) besideExecutions() *beside {
	if c.beside != nil {
		return c.beside
	}
	all := c.transactions(c.got)
	for i := range c.got.timers {
		delete(all, transactionOf(c.got.kept, i))
	}
	others := maps.Clone(all)
	for _, mark := range c.marksOfExecutions() {
		var marked []string
		for tx, writes := range all {
			lacks := func(kind write) bool { // the first row of a day stands for the update of that row
				return !writes[kind] && (kind.quantity != changed || !writes[write{Place{Table: kind.Table}, added}])
			}
			if !slices.ContainsFunc(mark, lacks) {
				marked = append(marked, tx)
			}
		}
		if len(marked) <= c.got.Done+c.got.Open {
			for _, tx := range marked {
				delete(others, tx)
			}
		}
	}
	c.beside = &beside{map[string]bool{}, map[Place]bool{}}
	for tx, writes := range others {
		c.beside.transactions[tx] = true
		for kind := range writes {
			c.beside.places[kind.Place] = true
		}
	}
	return c.beside
}

// isOfExecutions reports whether the window has written an aspect only together with executions. These are counted, so
// the aspect cannot have been written once too often.
func (c *comparer) isOfExecutions(a aspect) bool {
	if !c.showsWrites[a.Table] {
		return false
	}
	for p := range c.besideExecutions().places {
		if p.Table == a.Table && (a.In([]string{p.String()}) || p.In([]string{a.String()})) {
			return false
		}
	}
	return true
}

// isBranchOfExecution reports whether an aspect that no control has was committed only together with executions. Some
// executions do more than others, such as the one that takes a customer to the next tier.
func (c *comparer) isBranchOfExecution(a aspect) bool {
	return !c.controlsOf(a).some((*tally).nonzero) && !a.In(c.facts.Declared.Once) && c.isOfExecutions(a)
}

// UsualWork lists the places that each execution changes, and no repetition does.
func (m *Model) UsualWork() []Place {
	if !m.usable() {
		return nil
	}
	return m.workAmong(m.changesOfExecutions())
}

// MainTables lists the tables by which an execution is known: those of its main effect, or else all of its usual work.
func (m *Model) MainTables() (tables []string) {
	usual := m.UsualWork()
	if slices.ContainsFunc(usual, m.isMain) {
		usual = slices.DeleteFunc(usual, func(p Place) bool { return !m.isMain(p) })
	}
	for _, p := range usual {
		tables = append(tables, p.Table)
	}
	return slices.Compact(slices.Sorted(slices.Values(tables)))
}

// LastingTables are the MainTables whose rows stay.
func (m *Model) LastingTables() []string {
	return slices.DeleteFunc(m.MainTables(), func(table string) bool {
		return m.drained[table] || m.expires[table] || !m.stores[table].holdsRows() ||
			talliesOf(m.fresh, rowsOf(table, removed)).some((*tally).nonzero)
	})
}

// Work lists the places at which a window has changes that belong to an execution.
func (m *Model) Work(w Window) []Place {
	got := m.measure(&w, w.Changes)
	return m.workAmong(slices.DeleteFunc(aspectsOf(got), func(a aspect) bool {
		return !got.of(a).nonzero() || a.quantity != added && !got.of(a).existing && !m.isBegunOrExtended(a)
	}))
}

// isBegunOrExtended reports whether each execution has an aspect: some in a new row, and others in an older one.
func (m *Model) isBegunOrExtended(a aspect) bool {
	fresh := talliesOf(m.fresh, a)
	return fresh.all((*tally).nonzero) && fresh.some((*tally).exists) && !fresh.all((*tally).exists)
}

func (m *Model) workAmong(list []aspect) (places []Place) {
	listed := map[Place]bool{}
	for _, a := range list {
		if !m.exempt(a) && !slices.Contains(m.repeated, a.String()) && m.stores[a.Table] != Unnamed && !listed[a.Place] {
			places, listed[a.Place] = append(places, a.Place), true
		}
	}
	return places
}

// PlaceOf is the place of a column of a change. holdsWork is false if that may change with each attempt.
func (m *Model) PlaceOf(c Change, column string) (p Place, holdsWork bool) {
	p = m.place(c.Store, m.table(c), path{Column: column})
	overwritten := m.overwrites[overwrite{p, false}] != nil || m.overwrites[overwrite{p, true}] != nil
	if m.facts.Declared.SetsAside(c) {
		return p, false
	}
	return p, !m.facts.Declared.ignores(p) && !slices.Contains(m.repeated, p.String()) && !overwritten
}
