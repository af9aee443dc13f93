package effect

import (
	"fmt"
	"maps"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/facts/delta"
)

// This file tells the habits of a timer from work that one request sets off again and again.

// endless is a table that gets equal rows while the service rests. They name a row that the last request has written.
type endless struct {
	table string
	reference
	during *measured
}

func (m *Model) findEndless() (found []endless) {
	for _, w := range m.idle {
		written := m.writtenBefore(w)
		for _, table := range slices.Sorted(maps.Keys(m.stores)) {
			rows := w.newRows(table)
			known := slices.ContainsFunc(found, func(e endless) bool { return e.table == table })
			if known || !m.stores[table].holdsRows() || m.expires[table] || m.drained[table] || m.exempt(rowsOf(table, added)) {
				continue
			}
			contents := m.contents(rows, w)
			for i, r := range rows {
				if ref, names := namesAny(r, written); names && slices.Contains(contents[:i], contents[i]) {
					found = append(found, endless{table, ref, w})
					break
				}
			}
		}
	}
	return found
}

// writtenBefore lists the rows that the last execution before a window has written.
func (m *Model) writtenBefore(rest *measured) []*row {
	for i, w := range slices.Backward(m.facts.Controls) {
		if w.End.Before(rest.End) && (w.Kind == Fresh || w.Kind == WarmUp) {
			return m.measure(&m.facts.Controls[i], w.Changes).rows
		}
	}
	return nil
}

// namesAny finds a column, apart from its own id, by which a row names one of some rows in other tables.
func namesAny(r *row, others []*row) (ref reference, found bool) {
	for _, other := range others {
		paths := r.document().pathsOf(other.id)
		if other.table != r.table && other.id != "" && len(paths) > 0 && (other.id != r.id || len(paths) > 1) {
			return reference{paths[len(paths)-1], other.table}, true
		}
	}
	return ref, false
}

// NeedsPrepared reports whether a timer may work only for operations that have had their request.
func (m *Model) NeedsPrepared() bool { return len(m.findEndless()) > 0 }

// sparesPrepared reports whether the timer leaves the row of an operation alone until its request has come. Each
// execution must update another row, so that the setup has made it.
func (m *Model) sparesPrepared(e endless) bool {
	requested, shared := map[string]bool{}, false
	for i, w := range m.facts.Controls {
		if w.Kind == Fresh {
			for _, r := range m.measure(&m.facts.Controls[i], w.Changes).rows {
				if r.table == e.reference.table {
					shared, requested[r.id] = shared || requested[r.id] || !r.existed, true
				}
			}
		}
	}
	named := func(w Window) map[string]bool {
		ids := map[string]bool{}
		for _, c := range w.Changes {
			if m.table(c) == e.table && c.Old == nil {
				ids[delta.Flatten(c.New)[e.at]] = true
			}
		}
		return ids
	}
	at, before := slices.IndexFunc(m.facts.Controls, func(w Window) bool { return w.Kind == Prepared }), named(*e.during.Window)
	if at < 0 || shared || len(requested) < leastFresh {
		return false
	}
	return !slices.ContainsFunc(slices.Collect(maps.Keys(named(m.facts.Controls[at]))), func(id string) bool { return !before[id] })
}

// addEndless reports such tables. Their rows are work if the request is shown to cause them, and they hold an amount.
// Otherwise they may be snapshots, or the log of a poll.
func (m *Model) addEndless(c *Comparison) {
	for _, e := range m.findEndless() {
		a := rowsOf(e.table, added)
		d := m.newDifference(a, Idle, e.during.of(a))
		d.More, d.Steady, d.Main, d.Example = true, true, false, m.changesAt(e.during, a.Place)
		d.Expected, d.Seen = "one such row for each "+m.words().Request, "another one each time that the timer runs"
		d.Sentence = fmt.Sprintf("After one %s, a timer adds the same row to %s again and again. It names the row of that %[1]s in %[3]s.",
			m.words().Request, e.table, e.reference.table)
		hasAmount := func(r *row) bool {
			for at, text := range r.document().values() {
				if s := delta.Parse(text); at != e.at && text != r.id && s.IsNumber() && float(s.N) > 1 && newClock(m.facts.Started, e.during.End).unit(s) == 0 {
					return true
				}
			}
			return false
		}
		if a.In(m.facts.Declared.Once) || m.sparesPrepared(e) && slices.ContainsFunc(e.during.newRows(e.table), hasAmount) {
			d.Class = Effect
		}
		addLine(&m.repeated, e.table)
		c.add(d)
	}
}
