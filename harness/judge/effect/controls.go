package effect

import (
	"slices"
	"sync"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// controlSet holds the measured controls by their kind. Its methods need nothing but these windows.
type controlSet struct {
	declared Declared

	fresh, repetitions      []*measured
	deliveries              [][3]*measured // first, again, other
	firsts, agains          []*measured    // fresh and repetitions, with the deliveries
	varied, noWork, invalid []*measured    // the experiments

	idle, late, refusals, keyless, others, serial []*measured

	usual         []aspect // of the fresh controls, sorted
	pendingStates func() []pendingState
}

// leastFresh is how many fresh controls it takes to tell generated values from others.
const leastFresh = 2

// measureSingleRequests measures the controls from which the meter learns. A second call replaces the measurements.
func (cs *controlSet) measureSingleRequests(f Facts, mt *meter) {
	cs.fresh = mt.measureAll(f.Controls, Fresh)
	if len(cs.fresh) > 0 {
		mt.firstFresh = cs.fresh[0]
	}
	cs.repetitions = mt.measureAll(f.Controls, Repetition)
	cs.varied = mt.measureAll(f.Controls, Varied)
	cs.noWork = mt.measureAll(f.Controls, NoWork)
	cs.invalid = mt.measureAll(f.Controls, Invalid)
	cs.firsts, cs.agains, cs.deliveries = slices.Clip(cs.fresh), slices.Clip(cs.repetitions), nil
	for _, d := range f.Deliveries {
		d.Other.Kind = Fresh // it may do the rest of the work
		first, again := mt.measure(&d.First, d.First.Changes), mt.measure(&d.Again, d.Again.Changes)
		cs.deliveries = append(cs.deliveries, [3]*measured{first, again, mt.measure(&d.Other, d.Other.Changes)})
		cs.firsts, cs.agains = append(cs.firsts, first), append(cs.agains, again)
	}
}

// measureAll measures all controls, once the meter has learned its rules.
func (cs *controlSet) measureAll(f Facts, mt *meter) {
	cs.measureSingleRequests(f, mt)
	cs.idle = mt.measureAll(f.Controls, Idle)
	cs.late = mt.measureAll(f.Controls, Late)
	cs.refusals = mt.measureAll(f.Controls, Refusal)
	cs.keyless = mt.measureAll(f.Controls, Keyless)
	cs.others = mt.measureAll(f.Controls, Other)
	cs.serial = mt.measureAll(f.Controls, Serial)
	for _, w := range cs.serial {
		w.optional, w.controls = mt.measure(w.Window, w.Optional), mt.measureAll(w.Controls, Fresh)
	}
	for _, a := range aspectsOf(cs.fresh...) {
		if generated := (a.quantity == holds || a.quantity == became) && !talliesOf(cs.fresh, a).constant(); !generated {
			cs.usual = append(cs.usual, a)
		}
	}
	cs.pendingStates = sync.OnceValue(func() []pendingState { return cs.findPendingStates(mt.measureAll(f.Controls, Handover)) })
}

// isUsual reports whether the fresh controls have an aspect.
func (cs *controlSet) isUsual(a aspect) bool {
	_, found := slices.BinarySearchFunc(cs.usual, a, compareAspects)
	return found
}

// endsAsFreshRows reports whether the late updates of a place lead to the value that the new rows of each fresh control
// have there. These controls have then waited for it, although a store that shows only net changes lists no update.
func (cs *controlSet) endsAsFreshRows(late *measured, p Place) (ends bool) {
	for r, updated := range late.cellsAt(p) {
		last := delta.At(r.last, p.Column).String()
		differs := func(fresh *row) bool { return delta.At(fresh.last, p.Column).String() != last }
		lacksIt := func(w *measured) bool {
			rows := w.newRows(p.Table)
			return len(rows) == 0 || slices.ContainsFunc(rows, differs)
		}
		isUnread := last == "" && updated.last != null
		if len(cs.fresh) == 0 || isUnread || slices.ContainsFunc(cs.fresh, lacksIt) {
			return false
		}
		ends = true
	}
	return ends
}

// opensSharedRows reports whether several requests update each row that a window adds to a table. Such a row is the first
// step of a sum, and its later steps are classified.
func (cs *controlSet) opensSharedRows(w *measured, table string) bool {
	rows := w.newRows(table)
	return len(rows) > 0 && !slices.ContainsFunc(rows, func(r *row) bool {
		writers := slices.DeleteFunc(slices.Concat(cs.firsts, cs.agains), func(control *measured) bool { return !control.wrote(r) })
		return r.id == "" || len(writers) < leastFresh
	})
}

// inEachExecution reports whether something holds for each fresh control. Of different deliveries, only some may do the
// work at a table.
func (cs *controlSet) inEachExecution(table string, holds func(*measured) bool) bool {
	windows := slices.Clip(cs.fresh)
	for _, d := range cs.deliveries {
		if len(d[0].newRows(table)) > 0 {
			windows = append(windows, d[0])
		}
	}
	return len(windows) > 0 && !slices.ContainsFunc(windows, func(w *measured) bool { return !holds(w) })
}

// isInEachNewRow reports whether an aspect is a value that all rows have which the fresh controls add to a table.
func (cs *controlSet) isInEachNewRow(a aspect, table string) bool {
	if a.Table != table || a.quantity != holds && a.quantity != filled {
		return false
	}
	fresh := talliesOf(cs.fresh, a)
	return fresh.constant() && fresh[0].equal(cs.fresh[0].of(rowsOf(table, added))) && fresh[0].nonzero()
}

func (cs *controlSet) usable() bool { return len(cs.fresh) >= leastFresh && len(cs.repetitions) > 0 }

// isBegunOrExtended reports whether each execution has an aspect: some in a new row, and others in an older one.
func (cs *controlSet) isBegunOrExtended(a aspect) bool {
	fresh := talliesOf(cs.fresh, a)
	return fresh.all((*tally).nonzero) && fresh.some((*tally).exists) && !fresh.all((*tally).exists)
}

// withVaried adds to some executions the varied ones that have an aspect too. Another id may lead to another place.
func (cs *controlSet) withVaried(executions []*measured, a aspect) []*measured {
	lacks := func(w *measured) bool { return !w.of(a).nonzero() }
	return slices.Concat(executions, slices.DeleteFunc(slices.Clone(cs.varied), lacks))
}

// isOfSingleRequests reports whether a request without a race or a fault changes the place of an aspect.
func (cs *controlSet) isOfSingleRequests(a aspect) bool {
	has := func(w *measured) bool {
		for q := range filled + 1 {
			if t := w.of(a.as(q)); t.nonzero() || t.updated() {
				return true
			}
		}
		return false
	}
	return slices.ContainsFunc(cs.firsts, has) || slices.ContainsFunc(cs.serial, has) || slices.ContainsFunc(cs.others, has)
}

// changesOfExecutions lists what each fresh request does: the rows that it adds, and what it does to others.
// One request may begin a list or a sum that another one extends.
func (cs *controlSet) changesOfExecutions() (list []aspect) {
	for _, a := range cs.usual {
		fresh := talliesOf(cs.fresh, a)
		if (a.quantity == added || fresh.some((*tally).exists)) && a.quantity != became && fresh.all((*tally).nonzero) {
			list = append(list, a)
		}
	}
	return list
}

// firstOf finds the execution that a window repeats; nil if the controls do not have it.
func (cs *controlSet) firstOf(repetition *measured) *measured {
	if cs.declared.Identical { // its key does not tell
		for _, w := range slices.Backward(cs.firsts) {
			if !w.End.After(repetition.End) {
				return w
			}
		}
	}
	if i := slices.IndexFunc(cs.firsts, func(w *measured) bool { return w.Key == repetition.Key }); i >= 0 {
		return cs.firsts[i]
	}
	return nil
}

// ownRepetitions lists the repetitions that have a fresh control. They come first.
func (cs *controlSet) ownRepetitions() []*measured {
	n := 0
	for n < len(cs.repetitions) && cs.firstOf(cs.repetitions[n]) != nil {
		n++
	}
	return cs.repetitions[:n]
}

// isInOwnRows reports whether each execution creates the row that its repetitions update, and updates no older one.
func (cs *controlSet) isInOwnRows(a aspect) bool {
	return talliesOf(cs.fresh, rowsOf(a.Table, added)).all((*tally).nonzero) && !talliesOf(cs.fresh, a).some((*tally).exists) &&
		!slices.ContainsFunc(cs.ownRepetitions(), func(w *measured) bool {
			for r := range w.cellsAt(a.Place) {
				if !cs.firstOf(w).wrote(r) {
					return true
				}
			}
			return false
		})
}

// repeatsExecution reports whether the first repetition of each request has changed an aspect as the request did.
func (cs *controlSet) repeatsExecution(a aspect) bool {
	seen := map[*measured]bool{}
	for _, w := range cs.repetitions {
		first := cs.firstOf(w)
		if first == nil || seen[first] {
			continue
		}
		seen[first] = true
		pair := tallies{first.of(a), w.of(a)}
		if !pair.accumulates() || a.quantity != shift && !pair.constant() { // months differ in length
			return false
		}
	}
	return len(seen) > 0
}

func (cs *controlSet) repeatedColumns(table string) (columns []string) {
	for _, a := range cs.usual {
		if a.Table == table && a.quantity == amount && cs.repeatsExecution(a) {
			columns = append(columns, a.Column)
		}
	}
	return columns
}

// replacesRows reports whether a fresh control has inserted a row into a table in place of an equal one.
func (cs *controlSet) replacesRows(table string) bool {
	return slices.ContainsFunc(cs.fresh, func(w *measured) bool { return w.replacesRows(table) })
}

// isShared reports whether several executions update a place in the same row.
func (cs *controlSet) isShared(p Place) bool {
	if cs.declared.Rewound { // they are the same execution
		return false
	}
	by := map[string]*measured{}
	for _, w := range cs.firsts {
		for r := range w.cellsAt(p) {
			if other := by[r.id]; r.existed && other != nil && other != w {
				return true
			}
			by[r.id] = w
		}
	}
	return false
}

// eachOwnValue reports whether each execution writes a value of its own to a place, and that value is what is asked for.
func (cs *controlSet) eachOwnValue(p Place, is func(w *measured, value string) bool) bool {
	seen := map[string]bool{}
	for _, w := range cs.firsts {
		value := w.valueAt(p)
		if value == "" || seen[value] || w.request.contains(value) && len(value) > 1 || !is(w, value) {
			return false
		}
		seen[value] = true
	}
	return len(seen) > 0
}

// all lists the windows of Facts.Controls that the set keeps.
func (cs *controlSet) all() []*measured {
	return slices.Concat(cs.idle, cs.late, cs.fresh, cs.repetitions, cs.refusals, cs.keyless, cs.others, cs.serial,
		cs.varied, cs.noWork, cs.invalid)
}

// nested lists the windows that belong to the serial controls and to the deliveries.
func (cs *controlSet) nested() (windows []*measured) {
	for _, w := range cs.serial {
		windows = append(append(windows, w.optional), w.controls...)
	}
	for _, d := range cs.deliveries {
		windows = append(windows, d[:]...)
	}
	return windows
}
