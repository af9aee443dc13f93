package effect

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// idColumns knows the counters that hand out the ids of new rows, and the columns that point to the latest row.
type idColumns struct {
	names *naming

	numbering map[Place]numbers
	copied    map[Place]bool // a new row has its value in another column
}

// numbers says how a place holds the id of a new row: it hands out ids, or points to the latest.
type numbers struct {
	Place
	table      string // of the rows
	byOldValue bool   // the place holds the next id
	counts     bool   // it rises by one
}

// learnNumbering finds the places that hold ids. Of several counters that run in step with the ids, only one hands them
// out, and the controls do not show which.
func (ic *idColumns) learnNumbering(fresh []*measured) {
	for n := range inAll(fresh, func(w *measured) map[numbers]bool { return w.copiedNumbers(false) }) {
		ic.copied[n.Place] = true
	}
	found := slices.SortedFunc(maps.Keys(inAll(fresh, func(w *measured) map[numbers]bool { return w.copiedNumbers(true) })),
		func(a, b numbers) int { return cmp.Compare(b.table, a.table) })
	counters := map[Place]bool{}
	for _, n := range found {
		if n.counts = !talliesOf(fresh, aspect{Place: n.Place}).some(func(t *tally) bool { return t.large }); n.counts {
			counters[n.Place], ic.copied[n.Place] = true, true
		}
		if old, known := ic.numbering[n.Place]; !known || old.byOldValue {
			ic.numbering[n.Place] = n
		}
	}
	if len(counters) > 1 {
		maps.DeleteFunc(ic.numbering, func(p Place, _ numbers) bool { return counters[p] })
	}
}

// copiedNumbers finds the updated numbers that a new row has as its id, or else in any column.
func (w *measured) copiedNumbers(asID bool) map[numbers]bool {
	if !slices.ContainsFunc(w.rows, func(r *row) bool { return r.existed && len(r.cells) > 0 }) {
		return nil
	}
	used := map[string][]string{} // tables by number
	for _, r := range w.rows {
		texts, table := []string{r.id}, r.table
		if !asID {
			texts, table = slices.Collect(maps.Values(delta.Flatten(r.last))), ""
		}
		for _, text := range texts {
			if !r.isNew() || delta.Parse(text).Time {
				continue
			}
			for _, number := range numbersIn(text) {
				if !slices.Contains(used[number], table) {
					used[number] = append(used[number], table)
				}
			}
		}
	}
	out := map[numbers]bool{}
	for _, r := range w.rows {
		for at, c := range r.cells {
			if !r.existed || c.by.Sign() <= 0 {
				continue
			}
			p := w.names.place(r.store, r.table, at)
			for _, table := range used[c.last] {
				out[numbers{Place: p, table: table}] = true
			}
			for _, table := range used[c.first] {
				if c.by.Cmp(one) == 0 {
					out[numbers{Place: p, table: table, byOldValue: asID}] = true
				}
			}
		}
	}
	return out
}

// idsOfNewRows lists the numbers in the ids of the new rows that places point to, each with its table.
func (ic *idColumns) idsOfNewRows(changes []Change) map[[2]string]bool {
	tables, out := map[string]bool{}, map[[2]string]bool{}
	for _, n := range ic.numbering {
		tables[n.table] = true
	}
	for _, c := range changes {
		if table := ic.names.table(c); c.Old == nil && tables[table] {
			for _, number := range numbersIn(c.Row) {
				out[[2]string{table, number}] = true
			}
		}
	}
	return out
}

// randomWord matches UUIDs and hashes, in which any short number occurs by chance.
var randomWord = regexp.MustCompile(`[0-9A-Za-z-]{20,}`)

func numbersIn(text string) []string {
	list := strings.FieldsFunc(randomWord.ReplaceAllString(text, ""), func(r rune) bool { return r < '0' || r > '9' })
	for i := range list {
		list[i] = strings.TrimLeft(list[i], "0")
	}
	return list
}
