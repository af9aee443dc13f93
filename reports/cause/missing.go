package cause

import (
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// stillMissing keeps the writes whose work is lost at the end of a crash point. The request or a retry may have made
// the others after the fault. It returns nil if the violations name the place of no write.
func stillMissing(writes []*access, o schedule.Outcome) (lost []*access) {
	for _, place := range lostPlaces(o) {
		there := slices.DeleteFunc(slices.Clone(writes), func(a *access) bool { return !a.writesAt(place) })
		exact := slices.DeleteFunc(slices.Clone(there), func(a *access) bool { return !a.setsExactly(place) })
		if len(exact) > 0 {
			there = exact
		}
		lost = schedule.AddNew(lost, there...)
	}
	slices.SortFunc(lost, func(a, b *access) int { return a.number - b.number })
	return lost
}

// lostPlaces reads the names of harms, such as "lost orders.state". They are a saved format.
func lostPlaces(o schedule.Outcome) (places []string) {
	for _, v := range o.Violated {
		for name := range strings.SplitSeq(v.Harms, "; ") {
			if place, isLost := strings.CutPrefix(name, "lost "); isLost {
				places = append(places, place)
			}
		}
	}
	return places
}

// table is the object without its schema.
func (a *access) table() string { return a.object[strings.LastIndexByte(a.object, '.')+1:] }

// writesAt reports whether a place is the table of a write, or a column of it.
func (a *access) writesAt(place string) bool {
	return a.isRow() && slices.Contains(strings.Split(place, "."), a.table())
}

// setsExactly tells the writes to one table apart: an update names its column, and rows come and go otherwise.
func (a *access) setsExactly(place string) bool {
	_, column, isColumn := strings.Cut(place, a.table()+".")
	if !isColumn {
		return !a.does("UPDATE")
	}
	column, _, _ = strings.Cut(column, ".")
	return a.does("UPDATE") && strings.Contains(a.SQL, column)
}
