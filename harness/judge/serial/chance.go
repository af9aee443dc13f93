package serial

import (
	"maps"
	"slices"
)

// A value can differ so rarely that two runs of one order do not show it, such as the time between two looks at a clock.

// DiffersInConstants reports whether a run ends like a serial order, apart from values that are the same after each
// order and after each request alone.
func DiffersInConstants(o *Orders, e End) bool {
	steady := slices.DeleteFunc(slices.Clone(o.ends), o.isStray)
	_, found := o.Match(withConstants(e, steady))
	return found
}

// withConstants gives the new rows of a run the values that other runs all agree on.
func withConstants(e End, others []End) End {
	values := map[string][]string{}
	for _, other := range others {
		for name, held := range other.byPlace() {
			values[name] = slices.Compact(append(values[name], held...))
		}
	}
	e.Rows = slices.Clone(e.Rows)
	for i, row := range e.Rows {
		e.Rows[i].Values = maps.Clone(row.Values)
		for column := range row.Values {
			if held := values[row.Table+"."+column]; row.Added && len(held) == 1 {
				e.Rows[i].Values[column] = held[0]
			}
		}
	}
	return e
}

// isStray reports whether a serial run differs in such values only, and no other run of its order ends like it while
// these agree.
func (o *Orders) isStray(e End) bool {
	same := func(a, b End) bool { return o.sameEnds(a.counted(), b.counted(), e.Order) }
	others := slices.DeleteFunc(slices.Clone(o.ends), func(other End) bool { return slices.Equal(other.Order, e.Order) && same(e, other) })
	if len(others) != len(o.ends)-1 || o.Runs(e.Order) < RunsForStray {
		return false
	}
	mended := withConstants(e, others)
	return !slices.ContainsFunc(others, func(other End) bool { return slices.Equal(other.Order, e.Order) && !same(mended, other) })
}

// RunsForStray lets each of two different ends of an order come again.
const RunsForStray = 4
