package effect

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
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

func (n *naming) exampleOf(c Change) Example {
	if c.MailTitle() != "" {
		return exampleOfMail(c)
	}
	e := Example{Table: n.kinds.stored(n.table(c)), Row: c.Row, Values: map[string]string{}}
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
func (w *measured) writesTo(p Place) (list []int) {
	now := w.now
	for i, c := range w.kept {
		if w.names.table(c) != p.Table || w.timers[i] != nil && !w.unattributed[p] {
			continue
		}
		if slices.ContainsFunc(w.names.writesOf(c, now), func(w written) bool { return w.Place == p || w.quantity == added }) {
			list = append(list, i)
		}
	}
	return list
}

// changesAt shows the first changes of a window at a place.
func (w *measured) changesAt(p Place) []Example { return w.examples(w.writesTo(p)) }

func (w *measured) examples(indexes []int) (list []Example) {
	for _, i := range indexes[:min(len(indexes), mostExamples)] {
		list = append(list, w.names.exampleOf(w.kept[i]))
	}
	return list
}
