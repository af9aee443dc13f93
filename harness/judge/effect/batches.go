package effect

import "slices"

// A scheduled job may work on the rows of many operations at once, long after their answers:
//
//	one transaction:  parcels 4, 5 and 6 go from "new" to "weighed", and parcel 6 gets a surcharge
//
// That is no work of the operation which happens to be under test. The controls show which rows belong to one operation,
// and which rows refer to them.

// batches recognises the transactions of such jobs.
type batches struct {
	names   *naming
	ownRows map[string]bool   // the tables to which each execution adds one row
	refers  map[string][]link // by table: the values that name such a row
	usual   map[written]bool  // the writes of executions, without their amounts
}

// learnBatches returns nil for a service without a scheduler: such a transaction then shows that a job is slow.
// With one, the stage timers tests that work.
func learnBatches(f Facts, names *naming) *batches {
	fresh, _ := f.singleRequests()
	if !f.Declared.Scheduler || len(fresh) < leastFresh {
		return nil
	}
	b := &batches{names: names, ownRows: map[string]bool{}, refers: map[string][]link{}, usual: map[written]bool{}}
	seen := map[written]int{}
	for _, w := range fresh {
		own := map[written]bool{}
		for _, c := range w.Changes {
			for _, kind := range names.writesOf(c, newClock(f.Started, w.End)) {
				own[written{write: kind.write, form: kind.form}] = true
			}
		}
		for kind := range own {
			if seen[kind]++; seen[kind] == len(fresh) {
				b.usual[kind] = true
			}
		}
	}
	request := &form{fresh: fresh}
	for s := range request.ownMarks()[0] {
		addsOther := func(w *Window) bool {
			return len(slices.DeleteFunc(slices.Clone(w.Changes), func(c Change) bool { return accessOf(c) != access{s.name, added} })) != 1
		}
		if s.origin == fromRow && slices.ContainsFunc(fresh, func(w *Window) bool { return !addsOther(w) }) {
			b.ownRows[s.name] = true
		}
	}
	for _, l := range request.learnLinks(nil) {
		if l.origin == fromRow && l.quantity == added && !l.inText {
			b.refers[l.table] = append(b.refers[l.table], l)
		}
	}
	return b
}

// isBatch reports whether a transaction moves the rows of several operations, or of another one, to a further state, so
// that the next tick leaves them alone. Whatever it adds refers to one of them. None of its writes is one that executions make: such a
// transaction may do their work again.
func (b *batches) isBatch(tx []Change, now clock, isOfOther func(Change) bool) bool {
	if b == nil {
		return false
	}
	claimed, servesOthers := map[string]map[string]bool{}, false
	for _, c := range tx {
		if table := c.TableName(); c.Old != nil && c.New != nil && b.ownRows[table] && isClaim(c) {
			if claimed[table] == nil {
				claimed[table] = map[string]bool{}
			}
			claimed[table][idOf(c)] = true
			servesOthers = servesOthers || len(claimed[table]) > 1 || isOfOther(c)
		}
	}
	return servesOthers && !slices.ContainsFunc(tx, func(c Change) bool {
		row := valuesToSearch(c)
		namesClaimed := func(l link) bool { return claimed[l.name][row[l.at]] }
		isUsual := func(w written) bool { return b.usual[written{write: w.write, form: w.form}] }
		isOfBatch := claimed[c.TableName()][idOf(c)] || c.Old == nil && slices.ContainsFunc(b.refers[c.TableName()], namesClaimed)
		return !isOfBatch || slices.ContainsFunc(b.names.writesOf(c, now), isUsual)
	})
}

// find lists the indexes of the changes that batches have made.
func (b *batches) find(w *Window, changes []Change, now clock) (found []int) {
	if b == nil || w.Kind != Tested && w.Kind != Serial { // in other controls, it may show that work comes late
		return nil
	}
	made := map[[2]string]bool{}
	for _, c := range changes {
		made[[2]string{c.Table, c.Row}] = made[[2]string{c.Table, c.Row}] || c.Old == nil
	}
	isOfOther := func(c Change) bool { return !made[[2]string{c.Table, c.Row}] }
	for numbered := range inTransactions(slices.Values(changes)) {
		var tx []Change
		var indexes []int
		for _, c := range numbered {
			tx, indexes = append(tx, c.Change), append(indexes, c.n)
		}
		if b.isBatch(tx, now, isOfOther) {
			found = append(found, indexes...)
		}
	}
	return found
}

// FinishesAtOnce reports whether the jobs in some windows have taken the rows of an execution to a further state, each
// time in one transaction with all else that they did. No crash can then part that work from the mark that it is done.
func (m *Model) FinishesAtOnce(windows []Window) bool {
	var changes []Change
	for _, w := range windows {
		changes = append(changes, slices.DeleteFunc(slices.Clone(w.Changes), m.IsJobRecord)...)
	}
	b := m.meter.batches
	takesOwnRow := func(c numbered) bool {
		return c.Tx != "" && c.New != nil && b.ownRows[c.TableName()] && isClaim(c.Change)
	}
	for tx := range inTransactions(slices.Values(changes)) {
		if b == nil || !slices.ContainsFunc(tx, takesOwnRow) {
			return false
		}
	}
	return len(changes) > 0
}
