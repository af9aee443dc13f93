package delta

import (
	"maps"
	"slices"
	"strconv"
	"strings"
)

// realignArrays corrects the deltas inside each array whose length has changed, because its indexes then mean nothing.
// From [5, 8] to [8], the first element has not risen by 3: only the length has changed.
func realignArrays(found map[Path]Delta, old, now Row) {
	resized := map[Path]bool{} // Inner ends with the dot before an index
	for at := range found {
		if at.Length && !at.Element {
			resized[at.array()] = true
		}
	}
	if len(resized) == 0 {
		return
	}
	maps.DeleteFunc(found, func(at Path, _ Delta) bool {
		_, inside := at.arrayAmong(resized)
		return inside
	})
	before, after := old.elements(resized), now.elements(resized)
	for array := range resized {
		compareElements(found, array, before[array], after[array])
	}
}

// array turns the path of a length, such as ".lines.length", into ".lines.".
func (p Path) array() Path {
	return Path{Column: p.Column, Inner: strings.TrimSuffix(p.Inner, lengthName)}
}

// Elements lists the elements of the array whose length stands at a path.
func (r Row) Elements(length Path) []Row {
	return r.elements(map[Path]bool{length.array(): true})[length.array()]
}

// arrayAmong finds the array through which a path leads.
func (p Path) arrayAmong(arrays map[Path]bool) (array Path, found bool) {
	for i := range len(p.Inner) {
		array = Path{Column: p.Column, Inner: p.Inner[:i+1]}
		if p.Element && p.Inner[i] == '.' && arrays[array] {
			return array, true
		}
	}
	return Path{}, false
}

// elements splits each array into its elements. Their paths begin after the index: ".lines.0.price" becomes ".price".
func (r Row) elements(arrays map[Path]bool) map[Path][]Row {
	lists := map[Path][]Row{}
	for at, text := range r {
		array, inside := at.arrayAmong(arrays)
		if !inside {
			continue
		}
		index, _, _ := strings.Cut(at.Inner[len(array.Inner):], ".")
		i, err := strconv.Atoi(index)
		length, _ := strconv.Atoi(r[Path{Column: array.Column, Inner: array.Inner + lengthName, Length: true}])
		if err != nil || i < 0 || i >= length { // this state has an object there
			continue
		}
		for len(lists[array]) <= i {
			lists[array] = append(lists[array], Row{})
		}
		at.Inner = at.Inner[len(array.Inner)+len(index):]
		lists[array][i][at] = text
	}
	return lists
}

// compareElements drops the elements that both states have, and pairs the other elements in their order.
func compareElements(found map[Path]Delta, array Path, old, now []Row) {
	unmatched := map[string]int{}
	for _, element := range old {
		unmatched[element.content()]++
	}
	take := func(element Row) bool {
		content := element.content()
		unmatched[content]--
		return unmatched[content] >= 0
	}
	now = slices.DeleteFunc(now, take)
	old = slices.DeleteFunc(old, func(element Row) bool { return !take(element) })
	for i := range min(len(old), len(now)) {
		for at, text := range now[i] {
			was, existed := old[i][at]
			if existed && was != text {
				at.Inner = array.Inner + strconv.Itoa(i) + at.Inner
				found[at] = Delta{at, was, text}
			}
		}
	}
}

// content is equal for two rows with the same values.
func (r Row) content() string {
	var b strings.Builder
	for _, at := range r.Paths() {
		b.WriteString(at.String() + Null + r[at] + Null)
	}
	return b.String()
}
