package effect

import (
	"math/big"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/evidence"
)

// measured is the net effect of a window.
type measured struct {
	*Window
	tallies      map[aspect]*tally
	rows         []*row // in the order of their first changes
	unattributed map[Place]bool
	optional     *measured   // see Window.Optional
	controls     []*measured // see Window.Controls
}

func (w *measured) of(a aspect) *tally {
	if t := w.tallies[a]; t != nil {
		return t
	}
	return nothing
}

func (w *measured) tally(a aspect) *tally {
	if w.tallies[a] == nil {
		w.tallies[a] = new(tally)
	}
	return w.tallies[a]
}

// row is what has happened to one row during a window.
type row struct {
	store         Store
	table, id     string
	existed, gone bool
	last          []byte         // its latest values
	cells         map[path]*cell // those that were updated
}

func (r *row) isNew() bool { return !r.existed && !r.gone }

// cell is a value that was updated.
type cell struct {
	first, last string // null for NULL
	writes      int    // that changed no sum
	by          big.Rat
}

const null = "\x00"

// rowSet finds the row of each change.
type rowSet struct {
	byID map[[2]string]*row
	list []*row
}

// apply notes a change. It returns its row, and the values that the row had before, also if it was deleted meanwhile.
func (s *rowSet) apply(c Change) (r *row, before []byte) {
	if s.byID == nil {
		s.byID = map[[2]string]*row{}
	}
	was, is := [2]string{c.Table, c.Row}, [2]string{c.Table, c.Row}
	if c.Row == "" { // a row without a primary key is known by its values
		was[1], is[1] = string(c.Old), string(c.New)
	}
	if r = s.byID[was]; r == nil {
		r = &row{store: c.Store, table: c.TableName(), id: c.Row, existed: c.Old != nil}
		s.list = append(s.list, r)
	}
	if delete(s.byID, was); is[1] != "" {
		s.byID[is] = r
	}
	if before = c.Old; before == nil && r.existed {
		before = r.last
	}
	if r.last, r.gone = c.New, c.New == nil; r.gone {
		r.last = c.Old
	}
	return r, before
}

// measure computes the net effect of changes. It adds up what each write did, so a window may have gaps.
func (m *Model) measure(w *Window, changes []Change) *measured {
	out := &measured{Window: w, tallies: map[aspect]*tally{}, unattributed: map[Place]bool{}}
	now := newClock(m.facts.Started, w.End)
	var rows rowSet
	for _, c := range m.attributed(out, changes) {
		table := c.TableName()
		m.stores[table], m.showsWrites[table] = c.Store, c.Tx != ""
		if c.Expires && !m.declaresOnceIn(table) {
			m.expiring = true
			continue
		}
		r, before := rows.apply(c)
		was, is := flatten(before), flatten(c.New)
		switch {
		case was == nil:
			out.tally(rowsOf(table, inserted)).add(one)
			out.addNumbers(r, is, 1, now)
		case is == nil:
			out.addNumbers(r, was, -1, now)
		default:
			if c.Old == nil { // it was deleted, and is back
				out.addNumbers(r, was, 1, now)
			}
			for at, u := range updates(was, is) {
				m.addUpdate(out, r, at, u, now)
			}
		}
	}
	out.rows = withoutReplaced(rows.list, now)
	for _, r := range out.rows {
		m.addRow(out, r)
	}
	out.addMoves()
	return out
}

func (w *measured) addNumbers(r *row, v values, sign int, now clock) {
	for at, text := range v {
		if s := parse(text); s.isNumber() && !at.element && !now.explains(scalar{}, s) {
			t := w.tally(aspect{Place: at.place(r.store, r.table), quantity: amount})
			t.add(times(s.n, sign))
			t.error += s.error
		}
	}
}

// update is the old and the new text of a value.
type update struct{ was, is string }

// updates lists the values that differ. If an array has another length, its elements have other indexes, and only the
// length counts.
func updates(was, is values) map[path]update {
	out, resized := map[path]update{}, map[string]bool{}
	for _, v := range []values{was, is} {
		for at := range v {
			if u := (update{was.text(at), is.text(at)}); u.was != u.is {
				out[at] = u
				resized[at.column] = resized[at.column] || strings.HasSuffix(at.inner, evidence.Length)
			}
		}
	}
	for at := range out {
		if at.element && resized[at.column] {
			delete(out, at)
		}
	}
	return out
}

func (v values) text(at path) string {
	if text, ok := v[at]; ok {
		return text
	}
	return null
}

func (m *Model) addUpdate(w *measured, r *row, at path, u update, now clock) {
	a := aspect{Place: at.place(r.store, r.table), quantity: amount}
	was, is := parse(u.was), parse(u.is)
	if r.cells == nil {
		r.cells = map[path]*cell{}
	}
	if r.cells[at] == nil {
		r.cells[at] = &cell{first: u.was}
	}
	c := r.cells[at]
	c.last = u.is
	switch {
	case was.n != nil && is.n != nil && was.time == is.time:
		if !m.advanced[a.Place] && (now.explains(was, is) || is.n.Sign() == 0 && now.unit(was) != 0) {
			return
		}
		by := new(big.Rat).Sub(is.n, was.n)
		if is.time {
			a.quantity = shift
		} else {
			c.by.Add(&c.by, by)
		}
		t := w.tally(a)
		t.add(by)
		t.countUpdate(by)
		t.error += was.error + is.error
		t.existing, t.timelike = t.existing || r.existed, t.timelike || now.unit(is) != 0
		if is.time {
			t.large, t.error = true, t.error+1.0/day
		}
	case r.existed && u.was != "" && strings.HasPrefix(u.is, u.was): // a text that grows is a list
		a.Column += evidence.Length
		t := w.tally(a)
		t.add(one)
		t.ups, t.existing = t.ups+1, true
	default:
		c.writes++
		w.addNumbers(r, values{at: u.was}, -1, now)
		w.addNumbers(r, values{at: u.is}, 1, now)
	}
}

// addRow counts how a row has ended.
func (m *Model) addRow(w *measured, r *row) {
	count := func(a aspect) {
		t := w.tally(a)
		t.add(one)
		if t.existing = r.existed; r.existed {
			t.rows = append(t.rows, r.id)
		}
	}
	countValue := func(p Place, q quantity, text string) {
		a := aspect{p, q, text}
		if w.Kind == Fresh && parse(text).n == nil || w.Kind != Fresh && m.fresh != nil && m.fresh[0].tallies[a] != nil {
			count(a)
		}
	}
	switch {
	case r.gone && r.existed:
		count(rowsOf(r.table, removed))
	case r.existed:
		for at, c := range r.cells {
			if p := at.place(r.store, r.table); c.writes > 0 {
				if w.tally(aspect{Place: p, quantity: changed}).ups += c.writes; c.first != c.last {
					count(aspect{Place: p, quantity: changed})
					countValue(p, became, c.last)
				}
			}
		}
	case !r.gone:
		count(rowsOf(r.table, added))
		for at, text := range flatten(r.last) {
			if p := at.place(r.store, r.table); !at.element {
				count(aspect{Place: p, quantity: filled})
				countValue(p, holds, text)
			}
		}
		for at, c := range r.cells {
			w.tally(aspect{Place: at.place(r.store, r.table), quantity: filled}).ups += c.writes
		}
	}
}

// addMoves counts what has gone from some rows to others, which no sum shows.
func (w *measured) addMoves() {
	byRow := map[Place]*tally{}
	for _, r := range w.rows {
		for at, c := range r.cells {
			p := at.place(r.store, r.table)
			if byRow[p] == nil {
				byRow[p] = new(tally)
			}
			byRow[p].add(&c.by)
		}
	}
	for p, t := range byRow {
		least := new(big.Rat).Sub(&t.gained, &t.net)
		if t.gained.Cmp(least) < 0 {
			least = &t.gained
		}
		if sum := w.of(aspect{Place: p, quantity: amount}); least.Sign() > 0 {
			move := w.tally(aspect{Place: p, quantity: moved})
			move.add(least)
			move.ups, move.large, move.existing, move.error = sum.ups+sum.downs, true, sum.existing, sum.error
		}
	}
}

func quote(value string) string {
	if value == null {
		return "NULL"
	}
	return strconv.Quote(value)
}
