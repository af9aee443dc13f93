package effect

import (
	"math"
	"math/big"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/facts/delta"
	"github.com/idemstorm/idemstorm/harness/internal/judge/legacy/names"
)

// This file asks what a change depends on. What follows the values of a request or names its rows is work.

// isShared reports whether several executions update a place in the same row.
func (m *Model) isShared(p Place) bool {
	if m.facts.Declared.Rewound { // they are the same execution
		return false
	}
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

// mentions reports whether a document has a value: as a member, or, if it is too long for chance, within a text.
func (d *document) mentions(value string) bool {
	const longEnough = 6
	if len(value) >= longEnough || value == strings.TrimSpace(d.text) {
		return d.contains(value)
	}
	return d.hasMember(value)
}

// eachOwnValue reports whether each execution writes a value of its own to a place, and that value is what is asked for.
func (m *Model) eachOwnValue(p Place, is func(w *measured, value string) bool) bool {
	seen := map[string]bool{}
	for _, w := range m.firsts {
		value := m.valueAt(w, p)
		if value == "" || seen[value] || w.request.contains(value) && len(value) > 1 || !is(w, value) {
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
			return w.answer.tells(value) && !newClock(m.facts.Started, w.End).explains(scalar{}, delta.Parse(value))
		})
		m.told[p] = told
	}
	return told
}

// isHeldElsewhere reports whether each execution also writes its value at a place to another table, a call or a message.
func (m *Model) isHeldElsewhere(p Place) bool {
	return m.eachOwnValue(p, func(w *measured, value string) bool {
		return delta.Parse(value).N == nil && slices.ContainsFunc(w.rows, func(r *row) bool {
			return r.table != p.Table && r.isNew() && !m.exempt(rowsOf(r.table, added)) && r.document().mentions(value)
		})
	})
}

// contents lists what new rows of one table hold, apart from their own id and from times that say now.
func (m *Model) contents(rows []*row, w *measured) []string {
	flat, now := make([]values, len(rows)), newClock(m.facts.Started, w.End)
	for i, r := range rows {
		flat[i] = delta.Flatten(r.last)
	}
	var id *path
	if len(rows) > 0 && (w.Key == "" || !strings.Contains(rows[0].id, w.Key)) {
		for _, at := range flat[0].Paths() {
			isID := at.Inner == "" || at.Column == "_id"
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
		var text strings.Builder
		for _, at := range v.Paths() {
			if (id == nil || at != *id) && !now.explains(scalar{}, delta.Parse(v[at])) {
				text.WriteString(at.String() + "=" + v[at] + null)
			}
		}
		list[i] = text.String()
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
		slices.Sort(before)
		isNew := func(content string) bool {
			_, found := slices.BinarySearch(before, content)
			return !found
		}
		if len(now) == 0 || slices.ContainsFunc(now, isNew) {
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
	out, answer := map[reference]bool{}, of.answer.values()
	work := of.tablesByID(func(r *row) bool {
		return !strings.Contains(r.id, of.Key) && !talliesOf(m.repetitions, rowsOf(r.table, added)).some((*tally).nonzero)
	})
	for _, r := range rows {
		v := delta.Flatten(r.last)
		if r.store != Messages && len(answer) > 1 && hasAll(v, answer) {
			continue
		}
		for at, text := range v {
			if r.store == Messages && of.Key != "" && strings.Contains(text, of.Key) {
				out[reference{at: at}] = true
			}
			for _, word := range wordsOf(text) {
				for _, table := range work[word] {
					if table != r.table {
						out[reference{at, table}] = true
					}
				}
			}
		}
	}
	return out
}

// hasAll reports whether a row has every member of a document, under its name.
func hasAll(row, document values) bool {
	named := map[[2]string]bool{} // each value with each ending of its path
	for at, text := range row {
		for rest := at.Inner; strings.Contains(rest, "."); {
			_, rest, _ = strings.Cut(rest, ".")
			named[[2]string{rest, text}] = true
		}
	}
	for member, text := range document {
		if !named[[2]string{member.String(), text}] {
			return false
		}
	}
	return true
}

// wordsOf lists the ids that a text may name: itself, and its parts, as "order:17" names 17.
func wordsOf(text string) []string {
	const separators = ` :/#,;="'`
	if !strings.ContainsAny(text, separators) || delta.Parse(text).N != nil {
		return []string{text}
	}
	return append(strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(separators, r) }), text)
}

// followsRequest reports whether the amount at a place is a number of the request, its answer or its other work, or is
// proportional to one.
func (m *Model) followsRequest(a aspect) bool {
	executions := m.withVaried(m.fresh, a)
	own := talliesOf(executions, a)
	if !own.accumulates() {
		return false
	}
	type proportion struct{ source, ratio string }
	found := inAll(executions, func(w *measured) map[proportion]bool {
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
	for in, body := range map[string]*document{"request": &w.request, "answer": &w.answer} {
		for at, text := range body.values() {
			if s := delta.Parse(text); s.IsNumber() && s.N.Sign() != 0 {
				out[in+null+at.String()] = s.N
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
	return a.quantity == amount && !slices.ContainsFunc(m.withVaried(m.fresh, a), differs) && !m.followsRequest(a)
}

// soundsLikeBookkeeping serves only files of version 1.
func (m *Model) soundsLikeBookkeeping(p Place) bool {
	return m.facts.Declared.Guess && m.stores[p.Table] != Messages && names.Bookkeeping(p.Table, p.Column, m.stores[p.Table].HoldsKeys())
}
