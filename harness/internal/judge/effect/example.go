package effect

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/facts/delta"
)

// mostExamples bounds the changes that a difference shows.
const mostExamples = 3

// Example is a change that shows a difference.
type Example struct {
	Table, Row string
	Values     map[string]string // of a new or deleted row, or "old → new" of those that were updated
}

// String is the example in one line.
func (e Example) String() string {
	const longest = 60
	var parts []string
	for _, column := range slices.Sorted(maps.Keys(e.Values)) {
		value := []rune(e.Values[column])
		if len(value) > 2*longest {
			value = append(value[:longest], '…')
		}
		parts = append(parts, column+": "+string(value))
	}
	return fmt.Sprintf("%s {%s}", e.Table, strings.Join(parts, ", "))
}

func (m *Model) exampleOf(c Change) Example {
	if c.MailTitle() != "" {
		return exampleOfMail(c)
	}
	e := Example{Table: m.kinds.stored(m.table(c)), Row: c.Row, Values: map[string]string{}}
	text := func(value string) string { return strings.ReplaceAll(value, null, "NULL") }
	for _, u := range delta.Of(c.Old, c.New) {
		switch name := u.Path.String(); {
		case c.Old == nil:
			e.Values[name] = u.New
		case c.New == nil:
			e.Values[name] = u.Old
		default:
			e.Values[name] = text(u.Old) + " → " + text(u.New)
		}
	}
	return e
}

// writesTo lists the indexes of the changes of a window at a place, without those of timers.
func (m *Model) writesTo(w *measured, p Place) (list []int) {
	now := newClock(m.facts.Started, w.End)
	for i, c := range w.kept {
		if m.table(c) != p.Table || w.timers[i] != nil && !w.unattributed[p] {
			continue
		}
		if slices.ContainsFunc(m.writesOf(c, now), func(w written) bool { return w.Place == p || w.quantity == added }) {
			list = append(list, i)
		}
	}
	return list
}

// changesAt shows the first changes of a window at a place.
func (m *Model) changesAt(w *measured, p Place) []Example { return m.examples(w, m.writesTo(w, p)) }

func (m *Model) examples(w *measured, indexes []int) (list []Example) {
	for _, i := range indexes[:min(len(indexes), mostExamples)] {
		list = append(list, m.exampleOf(w.kept[i]))
	}
	return list
}

// twins finds two new rows of a table with equal content, if the controls show that each such row is one of its kind.
// For a row with the key, one fresh control shows that: jobs may repeat their work in the other controls too.
func (c *comparer) twins(table string) []*row {
	if found, known := c.twinRows[table]; known {
		return found
	}
	equal := func(rows []*row, w *measured) []*row {
		seen := map[string]*row{}
		for i, content := range c.contents(rows, w) {
			if seen[content] != nil {
				return []*row{seen[content], rows[i]}
			}
			seen[content] = rows[i]
		}
		return nil
	}
	var ofFresh []*row
	for _, w := range c.fresh {
		ofFresh = append(ofFresh, w.newRows(table)...)
	}
	samples, unique := len(ofFresh), equal(ofFresh, c.fresh[len(c.fresh)-1]) == nil
	for _, w := range c.serial {
		rows := w.newRows(table)
		samples, unique = max(samples, len(rows)), unique && equal(rows, w) == nil
	}
	keyed := !c.got.Mixed && slices.ContainsFunc(c.fresh, func(w *measured) bool {
		rows := w.newRows(table)
		return len(rows) == 1 && w.Key != "" && bytes.Contains(rows[0].last, []byte(w.Key))
	})
	if c.twinRows[table] = nil; keyed || unique && samples >= leastFresh && c.got.Open == 0 {
		c.twinRows[table] = equal(c.got.newRows(table), c.got)
	}
	return c.twinRows[table]
}

// addWitness shows the changes that are too many. In a run these are equal rows, or writes beside the executions.
func (c *comparer) addWitness(d *Difference, a aspect) {
	indexes, changes := c.writesTo(c.got, a.Place), c.got.kept
	switch {
	case c.alike && d.Store == Calls && d.More && c.twins(a.Table) != nil: // other requests may have called meanwhile
		indexes = slices.DeleteFunc(indexes, func(i int) bool {
			return !c.twins(a.Table)[0].isOf(changes[i]) && !c.twins(a.Table)[1].isOf(changes[i])
		})
	case c.alike && d.More && a.quantity == added: // a row that the request has used up is none of the new ones
		indexes = slices.DeleteFunc(indexes, func(i int) bool { return changes[i].New == nil })
	case c.alike:
	case !d.More:
		return
	case a.quantity == added && c.twins(a.Table) != nil:
		indexes = slices.DeleteFunc(indexes, func(i int) bool {
			return !slices.ContainsFunc(c.twins(a.Table), func(r *row) bool { return changes[i].Old == nil && r.isOf(changes[i]) })
		})
	default:
		indexes = slices.DeleteFunc(indexes, func(i int) bool { return !c.besideExecutions().transactions[transactionOf(changes, i)] })
	}
	if d.Example = c.examples(c.got, indexes); !c.alike && len(indexes) > 0 {
		d.Context = c.contextOf(indexes[0])
	}
}

func (r *row) isOf(c Change) bool {
	return c.Row == r.id && (r.id != "" || string(c.New) == string(r.last))
}

// contextOf is the text of the transaction of a change, and of the one that has made a row which it names.
func (c *comparer) contextOf(n int) string {
	changes := c.got.kept
	related, v := map[string]bool{transactionOf(changes, n): true}, delta.Flatten(changes[n].New)
	usual := map[reference]bool{}
	if changes[n].Old == nil {
		usual = inAll(c.fresh, func(w *measured) map[reference]bool { return c.referencesIn(w.newRows(c.table(changes[n])), w) })
	}
	for ref := range usual {
		words := wordsOf(v[ref.at])
		for i, made := range changes {
			if made.Old == nil && made.Table == ref.table && slices.Contains(words, strings.Trim(made.Row, `"`)) {
				related[transactionOf(changes, i)] = true
			}
		}
	}
	var text strings.Builder
	for i, change := range changes {
		if related[transactionOf(changes, i)] {
			text.WriteString(change.Row + " " + string(change.New) + "\n")
		}
	}
	return text.String()
}
