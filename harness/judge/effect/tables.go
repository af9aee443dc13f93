package effect

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// tableSet knows how the store of each table behaves. The meter adds the tables that it meets in later windows.
type tableSet struct {
	declared Declared
	names    *naming

	stores        map[string]Store
	showsWrites   map[string]bool // its store shows each write
	expires       map[string]bool // its store removes its rows
	inControls    map[string]bool // a control changes it
	namedSessions map[string]bool // it holds sessions, of which once names at least a part
}

func learnTables(f Facts, names *naming) *tableSet {
	ts := &tableSet{
		declared: f.Declared, names: names,
		stores: map[string]Store{}, showsWrites: map[string]bool{}, expires: map[string]bool{},
		inControls: map[string]bool{}, namedSessions: map[string]bool{},
	}
	for _, w := range f.Controls {
		for _, c := range w.Changes {
			ts.noteTable(c)
			table := names.table(c)
			ts.inControls[table] = true
			ts.expires[table] = ts.expires[table] && c.Expires
		}
	}
	ts.learnExpiringLists(f)
	return ts
}

// noteTable learns from the first change of a table what its store does.
func (ts *tableSet) noteTable(c Change) {
	table := ts.names.table(c)
	if _, known := ts.stores[table]; !known {
		ts.expires[table] = c.Expires && !ts.declared.namesOnceIn(table)
	}
	ts.stores[table], ts.showsWrites[table] = c.Store, c.Tx != ""
}

// learnExpiringLists takes a list that expires for a lasting one, if executions write nothing that lasts. Each of them
// must add to it, and no repetition may. It is then the work, as a cart is.
func (ts *tableSet) learnExpiringLists(f Facts) {
	executions, repetitions := f.singleRequests()
	if slices.ContainsFunc(executions, func(w *Window) bool {
		return slices.ContainsFunc(w.Changes, func(c Change) bool { return !c.Expires })
	}) {
		return
	}
	for table := range ts.expires {
		grows := func(w *Window) bool {
			return slices.ContainsFunc(w.Changes, func(c Change) bool {
				return ts.names.table(c) == table && delta.At(c.New, "items").Float() > delta.At(c.Old, "items").Float()
			})
		}
		if !slices.ContainsFunc(executions, func(w *Window) bool { return !grows(w) }) && !slices.ContainsFunc(repetitions, grows) {
			ts.expires[table] = false
		}
	}
}
