package capture

import (
	"bytes"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// Set writes numbers into one row, in one statement. A number keeps its spelling, so "7" becomes "3".
type Set struct {
	Group                      // if it has no columns, the old numbers select the row
	Numbers map[string]float64 // by their paths, such as "stock" or "item.stock"
}

// Lease is the same write for a store without SQL.
func (e Set) Lease() effect.Lease {
	lease, edited := effect.Lease{Table: e.Table}, e.Edited()
	for _, column := range slices.Concat(e.By, e.Columns()) {
		value := effect.LeaseTime{Column: column, Is: e.Value(column).Raw, Earlier: edited.Value(column).Raw}
		lease.Times = append(lease.Times, value)
	}
	return lease
}

// SQL implements Edit.
func (e Set) SQL(table string, d Dialect) string {
	var assignments []string
	edited := e.Edited()
	for _, column := range e.Columns() {
		assign := d.assign
		if _, isNumber := e.Numbers[column]; isNumber {
			assign = d.Equals
		}
		assignments = append(assignments, assign(column, edited.Value(column)))
	}
	if len(e.By) == 0 {
		e.By = e.Columns()
	}
	return "UPDATE " + table + " AS edited SET " + strings.Join(assignments, ", ") + e.where(d)
}

// Edited has the row with the numbers.
func (e Set) Edited() Group {
	for path, n := range e.Numbers {
		e.Row = delta.WithNumber(e.Row, path, strconv.FormatFloat(n, 'f', -1, 64))
	}
	return e.Group
}

// Columns lists the columns that hold the numbers.
func (e Set) Columns() (columns []string) {
	for path := range e.Numbers {
		if names := delta.Split(e.Row, path); names != nil {
			columns = append(columns, names[0])
		}
	}
	slices.Sort(columns)
	return slices.Compact(columns)
}

// Join appends edits to a copy of a list. It merges each Set into an earlier Set of the same row: a constraint may tie
// their numbers, and a second write of a JSON column would undo the first.
func Join(edits []Edit, more ...Edit) []Edit {
	edits = slices.Clone(edits)
	for _, edit := range more {
		set, isSet := edit.(Set)
		at := slices.IndexFunc(edits, func(e Edit) bool {
			earlier, both := e.(Set)
			return isSet && both && earlier.Table == set.Table && bytes.Equal(earlier.Row, set.Row)
		})
		if at < 0 {
			edits = append(edits, edit)
			continue
		}
		numbers := maps.Clone(edits[at].(Set).Numbers)
		maps.Copy(numbers, set.Numbers)
		edits[at] = Set{set.Group, numbers}
	}
	return edits
}
