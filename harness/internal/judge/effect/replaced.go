package effect

import (
	"math/big"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/facts/delta"
)

// content lists the values of a row, apart from its generated id and from times that say now.
func (r *row) content(key string, now clock) (content []string) {
	for at, text := range delta.Flatten(r.last) {
		isID := text == r.id && (key == "" || !strings.Contains(text, key))
		if !isID && !now.explains(scalar{}, delta.Parse(text)) {
			content = append(content, at.String()+"="+text)
		}
	}
	slices.Sort(content)
	return content
}

// replacedRows finds each deleted row together with a new row of equal content. A service that saves a list by deleting
// and inserting it has changed nothing there.
func replacedRows(rows []*row, now clock) map[*row]bool {
	deleted, tables := map[[2]string][]*row{}, map[string]bool{}
	identity := func(r *row) [2]string { return [2]string{r.table, strings.Join(r.content("", now), null)} }
	for _, r := range rows {
		if r.existed && r.gone && !r.store.HoldsKeys() {
			deleted[identity(r)], tables[r.table] = append(deleted[identity(r)], r), true
		}
	}
	replaced := map[*row]bool{}
	for _, r := range rows {
		if !r.isNew() || !tables[r.table] {
			continue
		}
		if id := identity(r); id[1] != "" && len(deleted[id]) > 0 {
			replaced[r], replaced[deleted[id][0]], deleted[id] = true, true, deleted[id][1:]
		}
	}
	return replaced
}

// replacesRows reports whether a fresh control has inserted a row into a table in place of an equal one.
func (m *Model) replacesRows(table string) bool {
	return slices.ContainsFunc(m.fresh, func(w *measured) bool { return w.replacesRows(table) })
}

func (w *measured) replacesRows(table string) bool {
	for p := range w.postings {
		if p.rule == byUndone && p.aspect == rowsOf(table, added) {
			return true
		}
	}
	return false
}

// isSavedWhole reports whether only requests delete the rows of a table, and each repetition inserts equal ones again.
// That is a list, such as the dates of a series, and no queue. So the rows that stay are compared, and not those that
// were inserted. That needs a rewind, since each operation would delete the rows of the one before.
func (m *Model) isSavedWhole(table string) bool {
	changesList := func(w *measured) bool { return !w.replacesRows(table) || w.of(rowsOf(table, added)).nonzero() }
	takesRow := func(w *measured) bool {
		return slices.ContainsFunc(w.rows, func(r *row) bool { return r.table == table && r.gone && (!r.existed || w.Kind != Fresh) })
	}
	return m.facts.Declared.Rewound && len(m.repetitions) > 0 && !slices.ContainsFunc(m.repetitions, changesList) &&
		!slices.ContainsFunc(slices.Concat(m.idle, m.fresh), takesRow)
}

// negative matches a row that may hold a number below zero.
var negative = regexp.MustCompile(`:\s*"?-\d`)

// signedForm is a form of new rows, with the sign of one of their numbers.
type signedForm struct {
	table, form string
	at          path
	sign        int
}

// eachAmount visits the numbers of a new row that are not 0.
func (m *Model) eachAmount(c Change, visit func(signedForm, *big.Rat)) {
	if c.Old != nil || !c.Store.holdsRows() {
		return
	}
	v, table := delta.Flatten(c.New), m.table(c)
	form := m.formOf(c.Store, table, v)
	for _, at := range v.Paths() {
		if s := delta.Parse(v[at]); s.IsNumber() && s.N.Sign() != 0 {
			visit(signedForm{table, form, at, s.N.Sign()}, s.N)
		}
	}
}

// learnSigns notes which new rows with amounts an execution writes.
func (m *Model) learnSigns() {
	for _, w := range m.fresh {
		for _, c := range w.Changes {
			m.eachAmount(c, func(f signedForm, _ *big.Rat) { m.signs[f] = true })
		}
	}
}

// reversals finds each new row that a later transaction books back, together with that booking: a row that no execution
// writes, with the opposite amount.
func (m *Model) reversals(w *Window, changes []Change) map[int]*rule {
	if len(m.signs) == 0 || w.Kind != Tested && w.Kind != Serial || m.facts.Traffic != nil && m.facts.Traffic.Mixed {
		return nil
	}
	type booking struct {
		table, amount string
		at            path
	}
	open, found, signed := map[booking][]int{}, map[int]*rule{}, map[string]bool{}
	for _, c := range changes {
		signed[c.Table] = signed[c.Table] || c.Old == nil && negative.Match(c.New)
	}
	for i, c := range changes {
		if !signed[c.Table] {
			continue
		}
		m.eachAmount(c, func(f signedForm, n *big.Rat) {
			if m.signs[f] {
				b := booking{f.table, n.RatString(), f.at}
				open[b] = append(open[b], i)
				return
			}
			b := booking{f.table, new(big.Rat).Neg(n).RatString(), f.at}
			at := slices.IndexFunc(open[b], func(j int) bool {
				return found[j] == nil && transactionOf(changes, j) != transactionOf(changes, i)
			})
			if at >= 0 && found[i] == nil && !m.declaresOnceIn(f.table) {
				found[i], found[open[b][at]] = byUndone, byUndone
				open[b] = slices.Delete(open[b], at, at+1)
			}
		})
	}
	return found
}

// BooksBack reports whether a window has such a booking in the table of a place.
func (m *Model) BooksBack(w Window, p Place) bool {
	for i := range m.reversals(&w, w.Changes) {
		if m.table(w.Changes[i]) == p.Table {
			return true
		}
	}
	return false
}
