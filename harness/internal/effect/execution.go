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
	done := w
	if done.Done += refused + taken; !m.Compare(done).Lacks() {
		return done, true
	}
	w.Failed, w.Open = w.Failed+refused, w.Open+taken
	return w, false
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
		for kind := range writesOf(c, now) {
			out[tx][kind] = true
		}
	}
	return out
}

// marksOfExecutions lists, for each transaction of an execution, its writes that every fresh request makes and no
// repetition does.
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
		if slices.ContainsFunc(mark, func(kind write) bool { return !m.exempt(aspect{Place: kind.Place, quantity: kind.quantity}) }) {
			marks = append(marks, mark)
		}
	}
	return marks
}

// besideExecutions lists the places that the window writes outside the transactions of its executions. A kind of
// transaction that occurs more often than there are operations belongs to none.
func (c *comparer) besideExecutions() map[Place]bool {
	all := c.transactions(c.got)
	beside := maps.Clone(all)
	for _, mark := range c.marksOfExecutions() {
		var marked []string
		for tx, writes := range all {
			if !slices.ContainsFunc(mark, func(kind write) bool { return !writes[kind] }) {
				marked = append(marked, tx)
			}
		}
		if len(marked) <= c.got.Done+c.got.Open {
			for _, tx := range marked {
				delete(beside, tx)
			}
		}
	}
	places := map[Place]bool{}
	for _, writes := range beside {
		for kind := range writes {
			places[kind.Place] = true
		}
	}
	return places
}

// isBranchOfExecution reports whether an aspect that no control has was committed only together with executions. Some
// executions do more than others, such as the one that takes a customer to the next tier.
func (c *comparer) isBranchOfExecution(a aspect) bool {
	if !c.showsWrites[a.Table] || c.controlsOf(a).some((*tally).nonzero) || a.In(c.facts.Declared.Once) {
		return false
	}
	if c.beside == nil {
		c.beside = c.besideExecutions()
	}
	for p := range c.beside {
		if p.Table == a.Table && (a.In([]string{p.String()}) || p.In([]string{a.String()})) {
			return false
		}
	}
	return true
}
