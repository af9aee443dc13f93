package serial

import (
	"maps"
	"slices"
)

// A service may derive a long code from the id of a row. Order 7 and payment 7 then have the same code, although
// nothing links them.

// sameEnds reports whether two runs have left the same rows, and given the same answers to some of their requests.
func (o *Orders) sameEnds(a, b End, requests []int) bool {
	if isomorphic(o.facts(a, requests), o.facts(b, requests)) {
		return true
	}
	apart := *o
	apart.unlinked = placesOfCodes(a, b)
	return len(apart.unlinked) > 0 && isomorphic(apart.facts(a, requests), apart.facts(b, requests))
}

// placesOfCodes lists the places with such codes, and those that repeat one.
func placesOfCodes(ends ...End) map[string]bool {
	places := map[string]bool{}
	for _, pair := range equalWithIDs(ends) {
		for _, e := range ends {
			values := e.byPlace()
			codes := slices.Concat(values[pair[0]], values[pair[1]])
			for name, held := range values {
				if slices.ContainsFunc(held, func(value string) bool { return slices.Contains(codes, value) }) {
					places[name] = true
				}
			}
		}
	}
	return places
}

// equalWithIDs finds the columns of two tables whose long values are equal exactly where their drawn ids are.
func equalWithIDs(ends []End) [][2]string {
	seen, refuted := map[[2]string]bool{}, map[[2]string]bool{}
	for _, e := range ends {
		cells := e.longValues()
		for _, a := range cells {
			for _, b := range cells {
				pair, sameID := [2]string{a.place, b.place}, a.id == b.id
				switch {
				case a.table >= b.table:
				case sameID != (a.value == b.value):
					refuted[pair] = true
				case sameID:
					seen[pair] = true
				}
			}
		}
	}
	return slices.DeleteFunc(slices.Collect(maps.Keys(seen)), func(pair [2]string) bool { return refuted[pair] })
}

// longValue stands in a row whose id was drawn from a sequence.
type longValue struct{ table, id, place, value string }

func (e End) longValues() (list []longValue) {
	for _, row := range e.Rows {
		if !row.Added || !slices.ContainsFunc(e.Drawn, func(d Drawn) bool { return d.Has(row.ID) }) {
			continue
		}
		for column, value := range row.Values {
			if kindOf(value) == identity {
				list = append(list, longValue{row.Table, row.ID, row.Table + "." + column, value})
			}
		}
	}
	return list
}
