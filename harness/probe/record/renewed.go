package record

import (
	"cmp"
	"slices"
)

// renewed finds what stands in the place of each saved value while clicks are played.
type renewed struct {
	texts map[string]string // by the Value.key of the saved one
	seen  map[string]bool   // in the answers so far, by Value.key
}

func newRenewed() renewed { return renewed{map[string]string{}, map[string]bool{}} }

func (r renewed) textOf(saved Value) string { return cmp.Or(r.texts[saved.key()], saved.Text) }

// learn takes the values of an answer, and those that it gave when it was saved.
func (r renewed) learn(saved, values []Value) {
	for _, old := range saved {
		if now, found := r.find(old, saved, values); found {
			r.texts[old.key()] = now.Text
		}
	}
	for _, v := range values {
		if len(r.seen) < mostValues {
			r.seen[v.key()] = true
		}
	}
}

// find looks first among the values that no earlier answer had, as none had the saved one. So it follows the row that a
// click has added to a list, whatever other rows the list has here.
func (r renewed) find(old Value, saved, values []Value) (now Value, found bool) {
	isElsewhere := func(v Value) bool { return v.list() != old.list() }
	listed := slices.DeleteFunc(slices.Clone(values), isElsewhere)
	fresh := distinct(slices.DeleteFunc(slices.Clone(listed), func(v Value) bool { return r.seen[v.key()] }))
	wanted := slices.DeleteFunc(slices.Clone(saved), isElsewhere)
	slices.SortFunc(wanted, func(a, b Value) int { // by their numbers
		return cmp.Or(cmp.Compare(len(a.Place), len(b.Place)), cmp.Compare(a.Place, b.Place))
	})
	isOld := func(v Value) bool { return v.key() == old.key() }
	switch {
	case slices.ContainsFunc(fresh, isOld):
		return old, true
	case len(fresh) == len(wanted):
		return fresh[slices.Index(wanted, old)], true
	case slices.ContainsFunc(listed, isOld):
		return old, true
	}
	at := slices.IndexFunc(listed, func(v Value) bool { return v.Place == old.Place })
	if at < 0 {
		return now, false
	}
	return listed[at], true
}

// distinct keeps the first of equal values.
func distinct(values []Value) []Value {
	has := map[string]bool{}
	return slices.DeleteFunc(values, func(v Value) bool {
		repeats := has[v.key()]
		has[v.key()] = true
		return repeats
	})
}
