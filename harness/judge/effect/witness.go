package effect

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
)

// Witness is a table in which each execution leaves rows with its key. It stands in for evidence.executions.
type Witness struct {
	Table    string
	kinds    rowKinds
	key      path
	finished map[path]string // what the service writes into such a row later; null for any value
	rows     rowSet
	read     map[*row]rowState // of the rows that have not changed since they were read
}

// rowState is all that a witness needs of a row.
type rowState struct {
	key      string
	finished bool
}

// Witness finds a table in which each execution leaves a number of rows with its key; nil if there is none. It prefers
// the main effect, and then the table that an execution writes last.
func (m *Model) Witness(rows int) *Witness {
	if !m.controls.usable() {
		return nil
	}
	counts := map[string][]keyCount{} // by the table and by what makes its rows finished
	isMain := func(r *row) bool { return m.work.isMain(Place{Table: r.table}) }
	others := slices.DeleteFunc(slices.Clone(m.controls.fresh[0].rows), isMain)
	main := slices.DeleteFunc(slices.Clone(m.controls.fresh[0].rows), func(r *row) bool { return !isMain(r) })
	for _, r := range slices.Backward(append(others, main...)) {
		if !r.isNew() || !m.canWitness(r.table) {
			continue
		}
		w := &Witness{Table: r.table, kinds: m.names.kinds, finished: map[path]string{}}
		for at, c := range r.cells {
			if p := m.names.place(r.store, r.table, at); m.declared.ignores(p) || !m.isFinishing(p) {
				continue
			}
			if m.controls.isUsual(aspect{m.names.place(r.store, r.table, at), holds, c.last}) {
				w.finished[at] = c.last
			} else if c.first == null && c.last != null && at.Inner == "" {
				w.finished[at] = null
			}
		}
		v := delta.Flatten(r.last)
		shortest := func(a, b path) int {
			return cmp.Or(cmp.Compare(len(v[a]), len(v[b])), cmp.Compare(a.String(), b.String()))
		}
		kind := fmt.Sprint(w.Table, w.finished)
		if counts[kind] == nil {
			counts[kind] = slices.Concat(w.countKeys(m.controls.fresh, rows), w.countKeys(m.controls.others, rows),
				w.countKeys(m.controls.refusals, 0))
		}
		var keys []path
		for at := range v {
			if !slices.ContainsFunc(counts[kind], func(c keyCount) bool { return c.anywhere+c.at[at] != c.want }) {
				keys = append(keys, at)
			}
		}
		if len(keys) > 0 {
			w.key = slices.MinFunc(keys, shortest)
			return w
		}
	}
	return nil
}

// isFinishing reports whether a value that an execution fills into its row must be there at its end.
func (m *Model) isFinishing(p Place) bool {
	return m.grounds.groundOf(aspect{Place: p, quantity: filled}).proves()
}

// canWitness reports whether the rows of a table are an effect, and stay.
func (m *Model) canWitness(table string) bool {
	a := rowsOf(table, added)
	if m.rules.exempt(a) || m.answers.keepsAnswers(table) || m.queues.drained[table] || !m.tables.showsWrites[table] ||
		!m.tables.stores[table].holdsRows() {
		return false
	}
	if slices.Contains(m.baseline.repeated, table) {
		return slices.Contains(m.baseline.comparison.Effects(), a.Place)
	}
	if r := m.controls.fresh[0].newRows(table)[0]; !m.grounds.groundOf(a).proves() && !strings.Contains(r.id, m.controls.fresh[0].Key) {
		return false // a history may have a row for each attempt, unless the key is its id
	}
	// With a queue, the row with the key may be the job.
	return !m.declared.Deferred || a.In(m.declared.Once)
}

// keyCount is how many finished rows of a control have its key at each path, and how many should.
type keyCount struct {
	at       map[path]int
	anywhere int // of a control without a key
	want     int
}

func (w *Witness) countKeys(controls []*measured, want int) (list []keyCount) {
	for _, c := range controls {
		count := keyCount{at: map[path]int{}, want: want}
		for _, r := range c.newRows(w.Table) {
			switch v := delta.Flatten(r.last); {
			case !w.isFinished(v):
			case c.Key == "":
				count.anywhere++
			default:
				for at, text := range v {
					if strings.Contains(text, c.Key) {
						count.at[at]++
					}
				}
			}
		}
		list = append(list, count)
	}
	return list
}

// Note follows the rows of the table through more changes.
func (w *Witness) Note(changes []Change) {
	for _, c := range changes {
		if w.kinds.table(c) == w.Table {
			r, _ := w.rows.apply(c, w.Table)
			delete(w.read, r)
		}
	}
}

// Forget drops the rows that were noted so far.
func (w *Witness) Forget() { w.rows, w.read = rowSet{}, nil }

// Executions lists the noted rows of a key, or of all keys for "". Among all keys, only those with several rows get
// their values, since a run may have millions of others.
func (w *Witness) Executions(key string) []evidence.Execution {
	list, count := []evidence.Execution{}, map[string]int{}
	var rows []*row
	for n, r := range w.rows.list {
		if !r.isNew() {
			continue
		}
		if state := w.stateOf(r); state.finished && strings.Contains(state.key, key) {
			id := cmp.Or(r.id, strconv.Itoa(n+1))
			columns := map[string]string{"id": id, "key": state.key, "table": w.Table}
			list = append(list, evidence.Execution{ID: id, Name: strings.Trim(state.key, `"`), Columns: columns})
			rows = append(rows, r)
			count[list[len(list)-1].Name]++
		}
	}
	for i, r := range rows {
		if key != "" || count[list[i].Name] > 1 {
			list[i].Values = byName(delta.Flatten(r.last))
		}
	}
	return list
}

// byName has the values under the names that reports show.
func byName(v values) map[string]string {
	named := make(map[string]string, len(v))
	for at, text := range v {
		named[at.String()] = strings.ReplaceAll(text, null, "NULL")
	}
	return named
}

func (w *Witness) stateOf(r *row) rowState {
	state, known := w.read[r]
	if !known {
		v := delta.Flatten(r.last)
		state = rowState{strings.Clone(v[w.key]), w.isFinished(v)}
		if w.read == nil {
			w.read = map[*row]rowState{}
		}
		w.read[r] = state
	}
	return state
}

func (w *Witness) isFinished(v values) bool {
	for at, want := range w.finished {
		if got := v.Text(at); got == null || want != null && got != want {
			return false
		}
	}
	return true
}
