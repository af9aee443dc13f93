package effect

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/facts/evidence"
)

// update is the old and the new text of a value.
type update struct{ was, is string }

func (v values) text(at path) string {
	if text, ok := v[at]; ok {
		return text
	}
	return null
}

// paths lists the paths of a row in a fixed order.
func (v values) paths() []path {
	return slices.SortedFunc(maps.Keys(v), func(a, b path) int {
		return cmp.Or(cmp.Compare(a.column, b.column), cmp.Compare(a.inner, b.inner))
	})
}

// updates lists the values that differ.
func updates(was, is values) map[path]update {
	out := map[path]update{}
	for _, v := range []values{was, is} {
		for at := range v {
			if u := (update{was.text(at), is.text(at)}); u.was != u.is {
				out[at] = u
			}
		}
	}
	resized := map[path]bool{}
	for at := range out {
		if array, isLength := strings.CutSuffix(at.inner, evidence.Length); isLength && !at.element {
			resized[path{column: at.column, inner: array + "."}] = true
		}
	}
	if len(resized) == 0 {
		return out
	}
	maps.DeleteFunc(out, func(at path, _ update) bool { return len(at.arraysAmong(resized)) > 0 })
	before, after := was.elements(resized), is.elements(resized)
	for array := range resized {
		addElementUpdates(out, array, before[array], after[array])
	}
	return out
}

// dotsIn yields the position of each dot.
func dotsIn(text string) iter.Seq[int] {
	return func(yield func(int) bool) {
		for i := range len(text) {
			if text[i] == '.' && !yield(i) {
				return
			}
		}
	}
}

// arraysAmong lists those of some arrays through which a path leads.
func (p path) arraysAmong(arrays map[path]bool) (list []path) {
	for dot := range dotsIn(p.inner) {
		if array := (path{column: p.column, inner: p.inner[:dot+1]}); p.element && arrays[array] {
			list = append(list, array)
		}
	}
	return list
}

// element is the values of one element of an array, by the rest of their paths.
type element map[string]string

func (v values) elements(arrays map[path]bool) map[path][]element {
	lists := map[path][]element{}
	for at, text := range v {
		for _, array := range at.arraysAmong(arrays) {
			index, _, _ := strings.Cut(at.inner[len(array.inner):], ".")
			i, err := strconv.Atoi(index)
			if err != nil || i < 0 {
				continue
			}
			for len(lists[array]) <= i {
				lists[array] = append(lists[array], element{})
			}
			lists[array][i][at.inner[len(array.inner)+len(index):]] = text
		}
	}
	return lists
}

func (e element) String() string {
	var b strings.Builder
	for _, rest := range slices.Sorted(maps.Keys(e)) {
		b.WriteString(rest + null + e[rest] + null)
	}
	return b.String()
}

// addElementUpdates compares the elements of an array that has another length, so that their indexes mean nothing. Equal
// elements drop out. The others are paired in their order, and the length accounts for those that are left.
func addElementUpdates(out map[path]update, array path, was, is []element) {
	before := map[string]int{}
	for _, e := range was {
		before[e.String()]++
	}
	is = slices.DeleteFunc(is, func(e element) bool {
		text := e.String()
		before[text]--
		return before[text] >= 0
	})
	was = slices.DeleteFunc(was, func(e element) bool {
		text := e.String()
		before[text]--
		return before[text] < 0
	})
	for i := range min(len(was), len(is)) {
		for rest, text := range is[i] {
			if old, found := was[i][rest]; found && old != text {
				out[path{array.column, array.inner + strconv.Itoa(i) + rest, true}] = update{old, text}
			}
		}
	}
}
