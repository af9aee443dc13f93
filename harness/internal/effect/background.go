package effect

import (
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strconv"
)

// write is a kind of change at one place.
type write struct {
	Place
	quantity quantity
}

// writesOf lists what a change does, each with the amount, or "" if it has none.
func writesOf(c Change, now clock) map[write]string {
	table := Place{Table: c.TableName()}
	switch {
	case c.Old == nil:
		return map[write]string{{table, added}: ""}
	case c.New == nil:
		return map[write]string{{table, removed}: ""}
	}
	out := map[write]string{}
	for at, u := range updates(flatten(c.Old), flatten(c.New)) {
		by := ""
		if was, is := parse(u.was), parse(u.is); was.isNumber() && is.isNumber() && !now.explains(was, is) {
			by = new(big.Rat).Sub(is.n, was.n).String()
		}
		out[write{at.place(c.Store, table.Table), changed}] = by
	}
	return out
}

// transactionOf names the transaction of the i-th change. Without one, each change stands alone.
func transactionOf(changes []Change, i int) string {
	if c := changes[i]; c.Tx != "" {
		return string(c.Store) + c.Tx
	}
	return strconv.Itoa(i)
}

// learnBackground notes what the service writes while it gets no request. A transaction that updates a row of a request
// is late work of that request, and no write of its kind counts as background.
func (m *Model) learnBackground() {
	created, late := map[[2]string]bool{}, map[write]bool{}
	for _, w := range m.facts.Controls {
		if w.Kind != Idle && w.Kind != Late {
			for _, c := range w.Changes {
				if c.Old == nil && w.Kind != Serial && c.Row != "" {
					created[[2]string{c.Table, c.Row}] = true
				}
			}
			continue
		}
		ofRequest := map[string]bool{}
		for i, c := range w.Changes {
			if c.Old != nil && c.New != nil && created[[2]string{c.Table, c.Row}] && m.isInEachFresh(c.TableName()) {
				ofRequest[transactionOf(w.Changes, i)] = true
			}
		}
		for i, c := range w.Changes {
			for kind, by := range writesOf(c, newClock(m.facts.Started, w.End)) {
				if late[kind] = late[kind] || ofRequest[transactionOf(w.Changes, i)]; w.Kind == Late {
					continue
				}
				if m.background[kind] == nil {
					m.background[kind] = map[string]bool{}
				}
				m.background[kind][by] = true
			}
		}
	}
	maps.DeleteFunc(m.background, func(kind write, _ map[string]bool) bool { return late[kind] })
}

// isInEachFresh reports whether each fresh control has written to a table, so that no job has done it by chance.
func (m *Model) isInEachFresh(table string) bool {
	return !slices.ContainsFunc(m.facts.Controls, func(w Window) bool {
		return w.Kind == Fresh && !slices.ContainsFunc(w.Changes, func(c Change) bool { return c.TableName() == table })
	})
}

// attributed leaves out the transactions that write only what the service also writes while idle. If one of them has
// an amount that no idle control had, a request may have made it: its place is noted as unattributed.
func (m *Model) attributed(into *measured, changes []Change) (kept []Change) {
	if len(m.background) == 0 || into.Kind == Idle {
		return changes
	}
	ofRequest, unusual := map[string]bool{}, map[int][]Place{}
	for i, c := range changes {
		for w, by := range writesOf(c, newClock(m.facts.Started, into.End)) {
			if amounts := m.background[w]; amounts == nil {
				ofRequest[transactionOf(changes, i)] = true
			} else if !amounts[by] && !c.Expires {
				unusual[i] = append(unusual[i], w.Place)
			}
		}
	}
	for i, c := range changes {
		if ofRequest[transactionOf(changes, i)] {
			kept = append(kept, c)
			continue
		}
		for _, p := range unusual[i] {
			into.unattributed[p] = true
		}
	}
	return kept
}

// Quiet reports whether a window has no effect beside what the service does by itself.
func (m *Model) Quiet(w Window) bool {
	for a, t := range m.measure(&w, w.Changes).tallies {
		if t.nonzero() && !a.In(m.facts.Declared.NotCompared) {
			return false
		}
	}
	return true
}

func notAttributed(p Place) string {
	return fmt.Sprintf("%s also changes without a request, and the writes of requests cannot be told from the others. "+
		"Stop that job during tests, or write not_compared: [%s]", p, p.Declaration())
}

func (m *Model) addBackground(c *Comparison) {
	mixed := inAll(m.fresh, func(w *measured) map[Place]bool { return w.unattributed })
	for _, a := range aspectsOf(m.idle...) {
		idle := talliesOf(m.idle, a)
		switch {
		case m.exempt(a), a.quantity != added && !idle.some(func(t *tally) bool { return t.existing }):
		case m.background[write{a.Place, changed}] == nil && m.background[write{a.Place, a.quantity}] == nil: // late work
		case mixed[a.Place] && !m.facts.Declared.Shared:
			addLine(&m.repeated, a.String())
			addLine(&c.Missing, notAttributed(a.Place))
		default:
			addLine(&c.NotChecked, fmt.Sprintf("the writes to %s that the service also makes without a request", a.Place))
		}
	}
}

// addLate finds what requests change after the time that the controls have waited. It cannot be compared.
func (m *Model) addLate(c *Comparison) {
	late := m.measureAll(m.facts.Controls, Late)
	for _, w := range m.idle {
		late = append(late, m.measure(&Window{Kind: Late, End: w.End}, w.Changes))
	}
	for _, a := range aspectsOf(late...) {
		seen := talliesOf(late, a)
		counts := a.quantity == added || seen.some(func(t *tally) bool { return t.existing && t.nonzero() })
		awaited := talliesOf(m.fresh, a).all((*tally).nonzero) || talliesOf(m.fresh, a.as(filled)).all((*tally).updated)
		if !counts || awaited || m.exempt(a) || m.facts.Declared.Shared {
			continue
		}
		addLine(&m.repeated, a.String())
		c.add(Difference{Place: a.Place, During: Late, Sentence: fmt.Sprintf("%s changed long after the last answer.", a.Place)})
	}
}
