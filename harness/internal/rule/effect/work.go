package effect

import (
	"iter"
	"maps"
	"math"
	"math/big"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/rule/guess/names"
)

// This file asks what a change depends on. What follows the values of a request or names its rows is work.

func (w *measured) newRows(table string) (rows []*row) {
	for _, r := range w.rows {
		if r.table == table && r.isNew() {
			rows = append(rows, r)
		}
	}
	return rows
}

func (w *measured) wrote(r *row) bool {
	return slices.ContainsFunc(w.rows, func(own *row) bool { return own.table == r.table && own.id == r.id })
}

// cellsAt visits the values at a place that a window has left other than it found them.
func (m *Model) cellsAt(w *measured, p Place) iter.Seq2[*row, *cell] {
	return func(yield func(*row, *cell) bool) {
		for _, r := range w.rows {
			for at, c := range r.cells {
				if r.table == p.Table && c.first != c.last && m.place(r.store, r.table, at) == p && !yield(r, c) {
					return
				}
			}
		}
	}
}

// isShared reports whether several executions update a place in the same row.
func (m *Model) isShared(p Place) bool {
	by := map[string]*measured{}
	for _, w := range m.firsts {
		for r := range m.cellsAt(w, p) {
			if other := by[r.id]; r.existed && other != nil && other != w {
				return true
			}
			by[r.id] = w
		}
	}
	return false
}

// valueAt is the last value that a window has written to a place; "" if it has written none.
func (m *Model) valueAt(w *measured, p Place) (value string) {
	for _, r := range w.rows {
		if r.table != p.Table || r.gone {
			continue
		}
		v := flatten(r.last)
		for _, at := range v.paths() {
			if m.place(r.store, r.table, at) == p && (r.isNew() || r.cells[at] != nil) {
				value = v[at]
			}
		}
	}
	return value
}

// mentions reports whether a document has a value: as a member, or, if it is too long for chance, within a text.
func mentions(document, value string) bool {
	const longEnough = 6
	if len(value) >= longEnough || value == strings.TrimSpace(document) {
		return strings.Contains(document, value)
	}
	return slices.Contains(slices.Collect(maps.Values(flatten([]byte(document)))), value)
}

// eachOwnValue reports whether each execution writes a value of its own to a place, and that value is what is asked for.
func (m *Model) eachOwnValue(p Place, is func(w *measured, value string) bool) bool {
	seen := map[string]bool{}
	for _, w := range m.firsts {
		value := m.valueAt(w, p)
		if value == "" || seen[value] || strings.Contains(w.Request, value) && len(value) > 1 || !is(w, value) {
			return false
		}
		seen[value] = true
	}
	return len(seen) > 0
}

// isTold reports whether the answer to each execution has the value that it has written to a place.
func (m *Model) isTold(p Place) bool {
	told, known := m.told[p]
	if !known {
		told = m.eachOwnValue(p, func(w *measured, value string) bool {
			return mentions(w.Answer, value) && !newClock(m.facts.Started, w.End).explains(scalar{}, parse(value))
		})
		m.told[p] = told
	}
	return told
}

// isHeldElsewhere reports whether each execution also writes its value at a place to another table, a call or a message.
func (m *Model) isHeldElsewhere(p Place) bool {
	return m.eachOwnValue(p, func(w *measured, value string) bool {
		return parse(value).n == nil && slices.ContainsFunc(w.rows, func(r *row) bool {
			return r.table != p.Table && r.isNew() && !m.exempt(rowsOf(r.table, added)) && mentions(string(r.last), value)
		})
	})
}

// contents lists what new rows of one table hold, apart from their own id and from times that say now.
func (m *Model) contents(rows []*row, w *measured) []string {
	flat, now := make([]values, len(rows)), newClock(m.facts.Started, w.End)
	for i, r := range rows {
		flat[i] = flatten(r.last)
	}
	var id *path
	if len(rows) > 0 && (w.Key == "" || !strings.Contains(rows[0].id, w.Key)) {
		for _, at := range flat[0].paths() {
			isID := at.inner == "" || at.column == "_id"
			for i := 0; isID && i < len(rows); i++ {
				isID = flat[i][at] != "" && strings.Contains(rows[i].id, flat[i][at]) && len(flat[i][at]) > len(rows[i].id)/2
			}
			if isID {
				id = &at
				break
			}
		}
	}
	list := make([]string, len(rows))
	for i, v := range flat {
		for _, at := range v.paths() {
			if (id == nil || at != *id) && !now.explains(scalar{}, parse(v[at])) {
				list[i] += at.column + at.inner + "=" + v[at] + null
			}
		}
	}
	return list
}

// repeatsRow reports whether each repetition adds a row to a table that equals one of its execution, and names the work.
func (m *Model) repeatsRow(table string) bool {
	var references []map[reference]bool
	for _, w := range m.repetitions[:m.ownRepetitions()] {
		first, again := m.firstOf(w), w.newRows(table)
		all := m.contents(append(first.newRows(table), again...), w)
		before, now := all[:len(all)-len(again)], all[len(all)-len(again):]
		if len(now) == 0 || slices.ContainsFunc(now, func(content string) bool { return !slices.Contains(before, content) }) {
			return false
		}
		references = append(references, m.referencesIn(again, first))
	}
	usual := inAll(m.fresh, func(w *measured) map[reference]bool { return m.referencesIn(w.newRows(table), w) })
	for ref := range usual {
		if len(references) > 0 && !slices.ContainsFunc(references, func(seen map[reference]bool) bool { return !seen[ref] }) {
			return true
		}
	}
	return false
}

// reference is a value that names the new row of an execution in another table. Without a table it names the key.
type reference struct {
	at    path
	table string
}

// referencesIn finds the values by which some rows name the work of an execution. A log has the key and a copy of the
// answer as well, so these count only in a message, which is sent for someone to act on it.
func (m *Model) referencesIn(rows []*row, of *measured) map[reference]bool {
	out, answer := map[reference]bool{}, flatten([]byte(of.Answer))
	for _, r := range rows {
		v := flatten(r.last)
		if r.store != Messages && len(answer) > 1 && hasAll(v, answer) {
			continue
		}
		for at, text := range v {
			if r.store == Messages && of.Key != "" && strings.Contains(text, of.Key) {
				out[reference{at: at}] = true
			}
			for _, work := range of.rows {
				isWork := work.isNew() && work.table != r.table && !talliesOf(m.repetitions, rowsOf(work.table, added)).some((*tally).nonzero)
				if isWork && work.id != "" && !strings.Contains(work.id, of.Key) && hasWord(text, strings.Trim(work.id, `"`)) {
					out[reference{at, work.table}] = true
				}
			}
		}
	}
	return out
}

// hasAll reports whether a row has every member of a document, under its name.
func hasAll(row, document values) bool {
	for member, text := range document {
		suffix := "." + member.column + member.inner
		if !slices.ContainsFunc(row.paths(), func(at path) bool { return row[at] == text && strings.HasSuffix(at.inner, suffix) }) {
			return false
		}
	}
	return true
}

// hasWord reports whether a text is an id, or has it as a part, as "order:17" has 17.
func hasWord(text, id string) bool {
	isSeparator := func(r rune) bool { return strings.ContainsRune(` :/#,;="'`, r) }
	return text == id || parse(text).n == nil && slices.Contains(strings.FieldsFunc(text, isSeparator), id)
}

// followsRequest reports whether the amount at a place is a number of the request, its answer or its other work, or is
// proportional to one.
func (m *Model) followsRequest(a aspect) bool {
	own := talliesOf(m.fresh, a)
	if !own.accumulates() {
		return false
	}
	type proportion struct{ source, ratio string }
	found := inAll(m.fresh, func(w *measured) map[proportion]bool {
		out := map[proportion]bool{}
		for source, n := range m.numbersOf(w, a.Place) {
			ratio := new(big.Rat).Quo(&w.of(a).net, n)
			if r := math.Abs(float(ratio)); !own.constant() || r == 1 || r == 100 || r == 0.01 { // cents
				out[proportion{source, ratio.RatString()}] = true
			}
		}
		return out
	})
	return len(found) > 0
}

// numbersOf lists the numbers of an execution that are not 0, apart from those at one place.
func (m *Model) numbersOf(w *measured, except Place) map[string]*big.Rat {
	out := map[string]*big.Rat{}
	for in, document := range map[string]string{"request": w.Request, "answer": w.Answer} {
		for at, text := range flatten([]byte(document)) {
			if s := parse(text); s.isNumber() && s.n.Sign() != 0 {
				out[in+null+at.column+at.inner] = s.n
			}
		}
	}
	for a, t := range w.tallies {
		if a.quantity == amount && a.Place != except && t.nonzero() && !m.expires[a.Table] {
			out[a.Place.String()] = &t.net
		}
	}
	return out
}

// mayMeasureAttempts reports whether an amount may be the size of each attempt in bytes. That only ever leads to a question.
func (m *Model) mayMeasureAttempts(a aspect) bool {
	differs := func(w *measured) bool {
		by, request, answer := math.Abs(float(&w.of(a).net)), float64(len(w.Request)), float64(len(w.Answer))
		return request == 0 || by != request && by != answer && by != request+answer
	}
	return a.quantity == amount && !slices.ContainsFunc(m.fresh, differs) && !m.followsRequest(a)
}

// soundsLikeBookkeeping may only choose between a violation and a question.
func (m *Model) soundsLikeBookkeeping(p Place) bool {
	return m.stores[p.Table] != Messages && names.Bookkeeping(p.Table, p.Column, m.stores[p.Table].HoldsKeys())
}
