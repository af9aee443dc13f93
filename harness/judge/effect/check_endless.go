package effect

import (
	"fmt"
	"maps"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// This file tells the habits of a timer from work that one request sets off again and again.

// endless is a table that gets equal rows while the service rests. They name a row that the last request has written.
type endless struct {
	table string
	reference
	during *measured
}

func (cc *controlCheck) findEndless() (found []endless) {
	for _, w := range cc.controls.idle {
		written := cc.writtenBefore(w)
		for _, table := range slices.Sorted(maps.Keys(cc.tables.stores)) {
			rows := w.newRows(table)
			known := slices.ContainsFunc(found, func(e endless) bool { return e.table == table })
			if known || !cc.tables.stores[table].holdsRows() || cc.tables.expires[table] || cc.queues.drained[table] ||
				cc.rules.exempt(rowsOf(table, added)) {
				continue
			}
			contents := w.contents(rows)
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
func (cc *controlCheck) writtenBefore(rest *measured) []*row {
	for i, w := range slices.Backward(cc.facts.Controls) {
		if w.End.Before(rest.End) && (w.Kind == Fresh || w.Kind == WarmUp) {
			return cc.meter.measure(&cc.facts.Controls[i], w.Changes).rows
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

// sparesPrepared reports whether the timer leaves the row of an operation alone until its request has come. Each
// execution must update another row, so that the setup has made it.
func (cc *controlCheck) sparesPrepared(e endless) bool {
	requested, shared := map[string]bool{}, false
	for i, w := range cc.facts.Controls {
		if w.Kind == Fresh {
			for _, r := range cc.meter.measure(&cc.facts.Controls[i], w.Changes).rows {
				if r.table == e.reference.table {
					shared, requested[r.id] = shared || requested[r.id] || !r.existed, true
				}
			}
		}
	}
	named := func(w Window) map[string]bool {
		ids := map[string]bool{}
		for _, c := range w.Changes {
			if cc.names.table(c) == e.table && c.Old == nil {
				ids[delta.Flatten(c.New)[e.at]] = true
			}
		}
		return ids
	}
	at, before := slices.IndexFunc(cc.facts.Controls, func(w Window) bool { return w.Kind == Prepared }), named(*e.during.Window)
	if at < 0 || shared || len(requested) < leastFresh {
		return false
	}
	return !slices.ContainsFunc(slices.Collect(maps.Keys(named(cc.facts.Controls[at]))), func(id string) bool { return !before[id] })
}

// addEndless reports such tables. Their rows are work if the request is shown to cause them, and they hold an amount.
// Otherwise they may be snapshots, or the log of a poll.
func (cc *controlCheck) addEndless(c *Comparison) {
	for _, e := range cc.findEndless() {
		a := rowsOf(e.table, added)
		d := cc.describer.newDifference(a, Idle, e.during.of(a))
		d.More, d.Steady, d.Main, d.Example = true, true, false, e.during.changesAt(a.Place)
		d.Expected, d.Seen = "one such row for each "+cc.declared.Words().Request, "another one each time that the timer runs"
		d.Sentence = fmt.Sprintf("After one %s, a timer adds the same row to %s again and again. It names the row of that %[1]s in %[3]s.",
			cc.declared.Words().Request, e.table, e.reference.table)
		hasAmount := func(r *row) bool {
			for at, text := range r.document().values() {
				if s := delta.Parse(text); at != e.at && text != r.id && s.IsNumber() && float(s.N) > 1 && e.during.now.unit(s) == 0 {
					return true
				}
			}
			return false
		}
		if a.In(cc.declared.Once) || cc.sparesPrepared(e) && slices.ContainsFunc(e.during.newRows(e.table), hasAmount) {
			d.Class = Effect
		}
		addLine(&cc.baseline.repeated, e.table)
		c.add(d)
	}
}
