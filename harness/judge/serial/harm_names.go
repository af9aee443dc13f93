package serial

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/result"
)

// Harms names the tables and columns that end as after no serial order. If only their combination is wrong, it names
// those that depend on the order.
func Harms(o *Orders, e End) string {
	here, orders, differing := o.contents(e), 0, map[string]int{}
	for _, s := range o.ends {
		if !e.without(s.Order) {
			continue
		}
		orders++
		then := o.contents(s)
		for place := range here {
			if then[place] == nil {
				differing[place]++
			}
		}
		for place := range then {
			if !slices.Equal(here[place], then[place]) {
				differing[place]++
			}
		}
	}
	var fromAll, fromSome string
	for place, n := range differing {
		fromSome = result.JoinNames(fromSome, result.Wrong(place))
		if n == orders {
			fromAll = result.JoinNames(fromAll, result.Wrong(place))
		}
	}
	return cmp.Or(fromAll, fromSome)
}

// contents has the changed values of a run by column, and its new and deleted rows by table.
func (o *Orders) contents(e End) map[string][]string {
	contents, old := map[string][]string{}, map[[2]string]Row{}
	for _, row := range e.Rows {
		if !row.Added && row.ID != "" {
			old[[2]string{row.Table, row.ID}] = row
		}
	}
	for _, row := range e.Rows {
		before, known := old[[2]string{row.Table, row.ID}]
		if !row.Added && row.ID != "" {
			continue
		}
		delete(old, [2]string{row.Table, row.ID})
		literal := map[string]string{}
		for column, value := range row.Values {
			place := row.Table + "." + column
			if !o.generated(place, value) {
				literal[column] = value
			}
			if known && value != before.Values[column] {
				contents[place] = append(contents[place], row.ID+"="+literal[column])
			}
		}
		if !known {
			contents[row.Table] = append(contents[row.Table], fmt.Sprint(row.Added, literal))
		}
	}
	for _, deleted := range old {
		contents[deleted.Table] = append(contents[deleted.Table], deleted.ID)
	}
	for _, values := range contents {
		slices.Sort(values)
	}
	return contents
}
