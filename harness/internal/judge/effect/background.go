package effect

import (
	"bytes"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/facts/delta"
)

// write is a kind of change at one place.
type write struct {
	Place
	quantity quantity
}

// written is one write of a change.
type written struct {
	write
	amount string // "" if it has none
	form   string // of the other values; see formOf
}

// writesOf lists what a change does.
func (m *Model) writesOf(c Change, now clock) (list []written) {
	table := Place{Table: m.table(c)}
	switch {
	case c.Old == nil:
		return []written{{write: write{table, added}, form: m.formOf(c.Store, table.Table, delta.Flatten(c.New))}}
	case c.New == nil:
		return []written{{write: write{table, removed}}}
	}
	for _, u := range delta.Of(c.Old, c.New) {
		w := written{write: write{m.place(c.Store, table.Table, u.Path), changed}, form: wordIn(u.New)}
		if was, is := delta.Parse(u.Old), delta.Parse(u.New); was.IsNumber() && is.IsNumber() && !now.explains(was, is) {
			w.amount = new(big.Rat).Sub(is.N, was.N).String()
		}
		list = append(list, w)
	}
	return list
}

// formOf is what rows of one kind have in common: which values they have, and those that are words.
func (m *Model) formOf(store Store, table string, v values) string {
	var parts []string
	for at, text := range v {
		if !at.Element {
			parts = append(parts, m.place(store, table, at).Column+"="+wordIn(text))
		}
	}
	slices.Sort(parts)
	return strings.Join(slices.Compact(parts), null)
}

// wordIn is a text unless it has digits, as numbers, times and ids have.
func wordIn(text string) string {
	if hasDigit(text) {
		return ""
	}
	return text
}

// transactionOf names the transaction of the i-th change. Without one, each change stands alone.
func transactionOf(changes []Change, i int) string {
	if c := changes[i]; c.Tx != "" {
		return string(c.Store.committer()) + c.Tx
	}
	return strconv.Itoa(i)
}

// habit is how the idle service writes at one place.
type habit struct {
	forms   map[string]bool
	amounts map[string]int
}

// isRegular reports whether the amounts are known to be always the same.
func (h habit) isRegular() bool {
	return len(h.amounts) == 1 && slices.Collect(maps.Values(h.amounts))[0] > 1
}

// learnBackground notes what the service writes while it gets no request. A transaction that updates a row of a request
// is late work of that request, and no write of its kind counts as background. Nor does a usual call beside it.
func (m *Model) learnBackground() {
	created, late := map[[2]string]bool{}, map[write]bool{}
	for _, w := range m.facts.Controls {
		if w.Kind != Idle && w.Kind != Late {
			for _, c := range w.Changes {
				// A serial control lasts so long that timers add rows too.
				if c.Old == nil && c.Row != "" && (w.Kind != Serial || m.isInEachFresh(c, isNew)) {
					created[[2]string{c.Table, c.Row}] = true
				}
			}
			continue
		}
		ofRequest := map[string]bool{}
		for i, c := range w.Changes {
			if c.Old != nil && c.New != nil && created[[2]string{c.Table, c.Row}] && m.isInEachFresh(c, isAny) {
				ofRequest[transactionOf(w.Changes, i)] = true
			}
		}
		for i, c := range w.Changes {
			isLate := ofRequest[transactionOf(w.Changes, i)] || len(ofRequest) > 0 && c.Leaves() && m.isInEachFresh(c, isAny)
			for _, kind := range m.writesOf(c, newClock(m.facts.Started, w.End)) {
				if late[kind.write] = late[kind.write] || isLate; w.Kind == Late || c.Store == Unnamed {
					continue
				}
				if m.background[kind.write].forms == nil {
					m.background[kind.write] = habit{map[string]bool{}, map[string]int{}}
				}
				m.background[kind.write].forms[kind.form] = true
				m.background[kind.write].amounts[kind.amount]++
			}
		}
	}
	maps.DeleteFunc(m.background, func(kind write, _ habit) bool { return late[kind] })
}

// isInEachFresh reports whether each fresh control has made some kind of change to the table of a change, so that no job
// has done it by chance.
func (m *Model) isInEachFresh(of Change, kind func(Change) bool) bool {
	table := m.table(of)
	return !slices.ContainsFunc(m.facts.Controls, func(w Window) bool {
		return w.Kind == Fresh && !slices.ContainsFunc(w.Changes, func(c Change) bool { return m.table(c) == table && kind(c) })
	})
}

func isNew(c Change) bool { return c.Old == nil }
func isAny(Change) bool   { return true }

func (m *Model) isBackground(a aspect) bool {
	return m.background[write{a.Place, changed}].forms != nil || m.background[write{a.Place, a.quantity}].forms != nil
}

// ofTimers finds the transactions that write only what the service also writes while idle, in the same form, and without
// the key of the request. If one has an amount that no idle control had, its place is noted as unattributed.
func (m *Model) ofTimers(into *measured, changes []Change) map[int]*rule {
	if len(m.background) == 0 || into.Kind == Idle {
		return map[int]*rule{}
	}
	ofRequest, unusual, found := map[string]bool{}, map[int][]Place{}, map[int]*rule{}
	for i, c := range changes {
		namesKey := into.Key != "" && bytes.Contains(c.New, []byte(into.Key)) && !bytes.Contains(c.Old, []byte(into.Key))
		for _, w := range m.writesOf(c, newClock(m.facts.Started, into.End)) {
			if h := m.background[w.write]; namesKey || !h.forms[w.form] {
				ofRequest[transactionOf(changes, i)] = true
			} else if h.amounts[w.amount] == 0 && !c.Expires {
				unusual[i] = append(unusual[i], w.Place)
			}
		}
	}
	for i := range changes {
		if ofRequest[transactionOf(changes, i)] {
			continue
		}
		found[i] = byTimer
		for _, p := range unusual[i] {
			into.unattributed[p] = true
		}
	}
	return found
}

// Quiet reports whether a window has no effect beside what the service does by itself.
func (m *Model) Quiet(w Window) bool {
	for a, t := range m.measure(&w, w.Changes).tallies {
		if t.nonzero() && !m.facts.Declared.ignores(a.Place) && m.isAwaitable(a) {
			return false
		}
	}
	return true
}

// isAwaitable reports whether a change is a reason to wait for more. Buffers are flushed and keys expire at any time.
func (m *Model) isAwaitable(a aspect) bool {
	store := m.stores[a.Table]
	return store != Files && store != Unnamed && (!m.expires[a.Table] || m.expiringWork[a] && a.quantity.isSum())
}

func (m *Model) notAttributed(a aspect, during Kind) Difference {
	d := m.newDifference(a, during)
	d.Class, d.More = Unproven, true
	d.Sentence = fmt.Sprintf("%s also changes without a "+m.words().Request+", and the writes of "+m.words().Requests+" cannot be told from the others. "+
		"Stop that job during tests.", a.Place)
	return d
}

// addBackground asks about the places at which requests may write what a timer writes.
func (m *Model) addBackground(c *Comparison) {
	unattributed := func(w *measured) map[Place]bool { return w.unattributed }
	inFresh, inRepetitions := inAll(m.fresh, unattributed), inAll(m.repetitions, unattributed)
	for _, a := range aspectsOf(m.idle...) {
		changes := a.quantity == added || talliesOf(m.idle, a).some((*tally).exists)
		if !changes || m.exempt(a) || slices.Contains(m.repeated, a.Table) || !m.isBackground(a) || m.facts.Declared.Shared {
			continue
		}
		if inFresh[a.Place] || inRepetitions[a.Place] && m.background[write{a.Place, changed}].isRegular() ||
			m.outpacesTimer(a.Place, m.fresh) || m.outpacesTimer(a.Place, m.repetitions) {
			addLine(&m.repeated, a.String())
			c.leaveOpen(m.notAttributed(a, Idle))
		}
	}
}

// outpacesTimer reports whether each of some controls has writes of a timer, and many more than their time explains.
func (m *Model) outpacesTimer(p Place, controls []*measured) bool {
	count := func(windows []*measured, r *rule) (least, all int, took time.Duration) {
		for i, w := range windows {
			n := 0
			for posting, writes := range w.postings {
				if posting.Place == p && (r == nil || posting.rule == r) {
					n += writes
				}
			}
			if all, took = all+n, took+m.durationOf(w.Window); i == 0 || n < least {
				least = n
			}
		}
		return least, all, took
	}
	_, idle, idleFor := count(m.idle, nil)
	least, seen, took := count(controls, byTimer)
	if least == 0 || len(controls) < leastFresh || idleFor <= 0 || m.expires[p.Table] || !m.showsWrites[p.Table] {
		return false
	}
	const leeway = 1.5 // timers drift
	return float64(seen) > leeway*float64(idle)*took.Seconds()/idleFor.Seconds()+1
}

// durationOf is the time from the end of the control before a control to its own.
func (m *Model) durationOf(w *Window) time.Duration {
	from := m.facts.Started
	for _, other := range m.facts.Controls {
		if other.End.Before(w.End) && other.End.After(from) {
			from = other.End
		}
	}
	return w.End.Sub(from)
}

// isAwaited reports whether the fresh controls have waited for an aspect, so that it is compared.
func (m *Model) isAwaited(a aspect) bool {
	return talliesOf(m.fresh, a).all((*tally).nonzero) || talliesOf(m.fresh, a.as(filled)).all((*tally).updated) ||
		m.drained[a.Table] && talliesOf(m.fresh, rowsOf(a.Table, inserted)).all((*tally).nonzero)
}

// endsAsFreshRows reports whether the late updates of a place lead to the value that the new rows of each fresh control
// have there. These controls have then waited for it, although a store that shows only net changes lists no update.
func (m *Model) endsAsFreshRows(late *measured, p Place) (ends bool) {
	for r, updated := range m.cellsAt(late, p) {
		last := delta.At(r.last, p.Column).String()
		differs := func(fresh *row) bool { return delta.At(fresh.last, p.Column).String() != last }
		lacksIt := func(w *measured) bool {
			rows := w.newRows(p.Table)
			return len(rows) == 0 || slices.ContainsFunc(rows, differs)
		}
		isUnread := last == "" && updated.last != null
		if len(m.fresh) == 0 || isUnread || slices.ContainsFunc(m.fresh, lacksIt) {
			return false
		}
		ends = true
	}
	return ends
}

// opensSharedRows reports whether several requests update each row that a window adds to a table. Such a row is the first
// step of a sum, and its later steps are classified.
func (m *Model) opensSharedRows(w *measured, table string) bool {
	rows := w.newRows(table)
	return len(rows) > 0 && !slices.ContainsFunc(rows, func(r *row) bool {
		writers := slices.DeleteFunc(slices.Concat(m.firsts, m.agains), func(control *measured) bool { return !control.wrote(r) })
		return r.id == "" || len(writers) < leastFresh
	})
}

// addLate finds what requests change after the time that the controls have waited. It cannot be compared.
func (m *Model) addLate(c *Comparison) {
	late := slices.Clone(m.late)
	for _, w := range m.idle {
		late = append(late, m.measure(&Window{Kind: Late, End: w.End, Changes: w.Changes}, w.Changes))
	}
	for _, a := range aspectsOf(late...) {
		at := slices.IndexFunc(late, func(w *measured) bool {
			t := w.of(a)
			return t.nonzero() && !m.endsAsFreshRows(w, a.Place) && (t.existing || a.quantity == added && !m.opensSharedRows(w, a.Table))
		})
		if at < 0 || m.isAwaited(a) || m.exempt(a) || m.facts.Declared.Shared || m.stores[a.Table] == Unnamed {
			continue
		}
		addLine(&m.repeated, a.String())
		c.add(Difference{
			Place: a.Place, During: Late, Store: m.stores[a.Table], Example: m.changesAt(late[at], a.Place),
			Sentence: fmt.Sprintf("%s changed long after the last %s.", a.Place, m.words().Answer),
		})
	}
}
