package effect

import (
	"maps"
	"slices"
	"strings"
)

// A service may do more for some operations than for others, as when each tenth order earns a bonus. Only a serial
// control tells that from a fault. But no such rule commits the transaction of an execution a second time. So executions
// are counted by their transactions, and a surplus of those needs no further control.

// step is a write that each execution makes, and no repetition does.
type step struct {
	write
	usual        values // what all such writes have in common
	transactions int    // in which one execution makes it
	main         bool
	marked       bool // its rows hold a mark of the key, the request or the answer
}

func (f *form) learnSteps() {
	m := f.model
	for _, a := range m.work.effects() {
		s := step{write: write{a.Place, a.quantity}, main: m.work.isMain(a.Place)}
		if a.quantity.isSum() {
			s.quantity = changed
		}
		isClaim := m.dependencies.holdsOnlyKeys(a.Table) && !s.main
		if isClaim || m.queues.drained[a.Table] || slices.ContainsFunc(f.steps, func(known step) bool { return known.write == s.write }) {
			continue
		}
		counts := map[int]bool{}
		for _, w := range f.fresh {
			made := f.find(s, w.Changes)
			for _, i := range made {
				s.usual = keepCommon(s.usual, f.contentAt(s, w.Changes[i]))
			}
			s.transactions = len(firstOfEachTransaction(w.Changes, made))
			counts[s.transactions] = true
		}
		if len(counts) == 1 && s.transactions > 0 {
			f.steps = append(f.steps, s)
		}
	}
	if !slices.ContainsFunc(f.steps, func(s step) bool { return s.main }) {
		for i := range f.steps {
			f.steps[i].main = true
		}
	}
}

// find lists the indexes of the changes that make a step.
func (f *form) find(s step, changes []Change) (made []int) {
	names := f.model.names
	for i, c := range changes {
		if accessOf(c).quantity == s.quantity && names.table(c) == s.Table && (s.quantity != changed || len(f.contentAt(s, c)) > 0) {
			made = append(made, i)
		}
	}
	return made
}

func (f *form) contentAt(s step, c Change) values {
	content := contentOf(c)
	if s.quantity == changed {
		maps.DeleteFunc(content, func(at path, _ string) bool { return f.model.names.place(c.Store, s.Table, at) != s.Place })
	}
	return content
}

func firstOfEachTransaction(changes []Change, indexes []int) (firsts []int) {
	seen := map[string]bool{}
	for _, i := range indexes {
		if tx := transactionOf(changes, i); !seen[tx] {
			seen[tx], firsts = true, append(firsts, i)
		}
	}
	return firsts
}

// executionsOf has one change for each time that some changes make a step alike. With asUsual, they must also be like
// the controls. Otherwise they may be those of another user.
func (f *form) executionsOf(s step, changes []Change, asUsual bool) (each []Change) {
	alike := map[string][]int{}
	var most []int
	for _, i := range f.find(s, changes) {
		content := f.contentAt(s, changes[i])
		if asUsual && !holdsAll(content, s.usual) {
			continue
		}
		var texts []string
		for _, at := range s.usual.Paths() {
			texts = append(texts, content.Text(at))
		}
		kind := strings.Join(texts, null)
		if alike[kind] = append(alike[kind], i); len(alike[kind]) > len(most) {
			most = alike[kind]
		}
	}
	firsts := firstOfEachTransaction(changes, most)
	for n := s.transactions; n <= len(firsts); n += s.transactions {
		each = append(each, changes[firsts[n-1]])
	}
	return each
}

// countExecutions gives the fewest executions that a main step shows, and the most that any step does.
func (f *form) countExecutions(changes []Change, asUsual bool) (whole, most int) {
	whole = -1
	for _, s := range f.steps {
		n := len(f.executionsOf(s, changes, asUsual))
		if most = max(most, n); s.main && (whole < 0 || n < whole) {
			whole = n
		}
	}
	return max(0, whole), most
}

// stepAt finds the step whose place a difference is about.
func (f *form) stepAt(d Difference) (s step, found bool) {
	at := slices.IndexFunc(f.steps, func(s step) bool { return s.Place == d.Place })
	if at < 0 {
		return s, false
	}
	return f.steps[at], true
}
