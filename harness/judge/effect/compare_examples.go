package effect

import (
	"bytes"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// twins finds two new rows of a table with equal content, if the controls show that each such row is one of its kind.
// For a row with the key, one fresh control shows that: jobs may repeat their work in the other controls too.
func (c *comparer) twins(table string) []*row {
	if found, known := c.twinRows[table]; known {
		return found
	}
	equal := func(rows []*row, w *measured) []*row {
		seen := map[string]*row{}
		for i, content := range w.contents(rows) {
			if seen[content] != nil {
				return []*row{seen[content], rows[i]}
			}
			seen[content] = rows[i]
		}
		return nil
	}
	var ofFresh []*row
	for _, w := range c.controls.fresh {
		ofFresh = append(ofFresh, w.newRows(table)...)
	}
	samples, unique := len(ofFresh), equal(ofFresh, c.controls.fresh[len(c.controls.fresh)-1]) == nil
	for _, w := range c.controls.serial {
		rows := w.newRows(table)
		samples, unique = max(samples, len(rows)), unique && equal(rows, w) == nil
	}
	keyed := !c.got.Mixed && slices.ContainsFunc(c.controls.fresh, func(w *measured) bool {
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
	indexes, changes := c.got.writesTo(a.Place), c.got.kept
	switch {
	case a.quantity == moved && !d.More && d.Seen == "0": // what has moved there is the work of other requests
		return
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
	if d.Example = c.got.examples(indexes); !c.alike && len(indexes) > 0 {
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
		usual = inAll(c.controls.fresh, func(w *measured) map[reference]bool {
			return c.dependencies.referencesIn(w.newRows(c.names.table(changes[n])), w)
		})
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
