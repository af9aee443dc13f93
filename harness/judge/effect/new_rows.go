package effect

import (
	"cmp"
	"slices"
)

// NewRows finds the rows that traffic has added by their ids, so that an answer with an id names its execution.
type NewRows struct {
	names *naming
	byID  map[string][]*row
	count map[string]int // of each table
}

// NewRows lists those of the traffic. It leaves out each table that is not compared, or that repetitions add to.
func (m *Model) NewRows() NewRows {
	rows := NewRows{names: m.names, byID: map[string][]*row{}, count: map[string]int{}}
	if m.facts.Traffic == nil || !m.controls.usable() {
		return rows
	}
	isWork := map[string]bool{}
	for _, r := range m.meter.measure(m.facts.Traffic, m.facts.Traffic.Changes).rows {
		if _, known := isWork[r.table]; !known {
			isWork[r.table] = r.store.holdsRows() && !m.rules.exempt(rowsOf(r.table, added)) && !m.queues.drained[r.table] &&
				!talliesOf(m.controls.agains, rowsOf(r.table, added)).some((*tally).nonzero)
		}
		if r.isNew() && r.id != "" && isWork[r.table] {
			rows.byID[r.id] = append(rows.byID[r.id], r)
			rows.count[r.table]++
		}
	}
	return rows
}

// Tables names those that have a new row with an id.
func (n NewRows) Tables(id string) (tables []string) {
	for _, r := range n.byID[id] {
		tables = append(tables, r.table)
	}
	return tables
}

// Likeliest chooses among tables that each have a new row with an id. Tables number their rows alike, so it takes the
// row that has most values of the answer, and then the smallest table.
func (n NewRows) Likeliest(tables []string, id, answer string) string {
	told, shared := &document{text: answer}, map[string]int{}
	for _, r := range n.byID[id] {
		for at, text := range r.document().values() {
			if slices.Contains(told.pathsOf(text), at) {
				shared[r.table] += 2
			} else if text != id && told.hasMember(text) {
				shared[r.table]++
			}
		}
	}
	return slices.MaxFunc(tables, func(a, b string) int {
		return cmp.Or(cmp.Compare(shared[a], shared[b]), cmp.Compare(n.count[b], n.count[a]), cmp.Compare(b, a))
	})
}

// Row shows a new row, if there is one.
func (n NewRows) Row(table, id string) (Example, bool) {
	at := slices.IndexFunc(n.byID[id], func(r *row) bool { return r.table == table })
	if at < 0 {
		return Example{}, false
	}
	r := n.byID[id][at]
	return n.names.exampleOf(Change{Store: r.store, Table: r.table, Row: id, New: r.last}), true
}
