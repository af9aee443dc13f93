package serial

import (
	"fmt"
	"slices"
)

// Dependence says how two serial orders of all requests differ in their rows, if a schedule's end demands that they do
// not; otherwise "". An order does not count in which a request was told to try again, since that request comes later.
func (o *Orders) Dependence(e End, names []string) string {
	if !e.AnyOrder {
		return ""
	}
	if _, _, unsteady := o.FindVaryingRuns(); unsteady { // the exploration says that it could not compare
		return ""
	}
	whole := slices.DeleteFunc(slices.Clone(o.ends), func(run End) bool {
		return len(run.Order) < len(names) || slices.ContainsFunc(run.Answers, Answer.Refused)
	})
	for _, other := range whole {
		first := whole[0]
		other.Answers = first.Answers
		if !o.sameEnds(first, other, nil) {
			return fmt.Sprintf("%q and %q differ in %s.", Name(first.Order, names), Name(other.Order, names), o.Difference(first, other, names))
		}
	}
	return ""
}

// StateDependence is Dependence for the rows that were there before. A history may rightly show the order.
func StateDependence(o *Orders, names []string) string {
	var states Orders
	for _, e := range o.ends {
		all := e.Rows
		e.Rows = slices.DeleteFunc(slices.Clone(all), func(row Row) bool {
			return !slices.ContainsFunc(all, func(old Row) bool { return !old.Added && old.Table == row.Table && old.ID == row.ID })
		})
		states.Add(e)
	}
	return states.Dependence(End{AnyOrder: true}, names)
}
