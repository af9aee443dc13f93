package invariant

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// faultTable says for every fault what it struck, and how the requests and keys in it ended.
func (t *totals) faultTable(v verdict.Verdict) (list []verdict.Window) {
	if len(t.faults) == 0 {
		return nil
	}
	var ws faultTimeline
	for i := range t.faults {
		ws.add(&t.faults[i])
	}
	for i := range ws {
		w := &ws[i]
		row := verdict.Window{Fault: w.id, FromNS: w.struck}
		for _, f := range t.faults {
			if f.ID == w.id {
				row.Kind, row.On, row.Hits = f.Name, f.On, max(row.Hits, f.Hits)
			}
		}
		t.countInFault(&row, w, ws)
		row.BackWhy = "no healing was recorded"
		if w.healed != forever {
			row.UntilNS = w.healed
			next := int64(forever) // the strike after it
			for j := range ws {
				if ws[j].struck > w.healed {
					next = min(next, ws[j].struck)
				}
			}
			row.Back, row.BackWhy = errorsBack(t.marks.between(w.replica, w.healed, next), w.healed, next)
		}
		row.Twice = counted(v, "at-most-once", w.id, func(f verdict.FaultCounts) int64 { return f.Count })
		if open := counted(v, "at-most-once", w.id, func(f verdict.FaultCounts) int64 { return f.FailedOpen }); open != nil {
			row.FailedOpen = *open
		}
		row.Lost = counted(v, "acked-durable", w.id, func(f verdict.FaultCounts) int64 { return f.Missing })
		row.Stuck = counted(v, "recovers", w.id, func(f verdict.FaultCounts) int64 { return f.Count })
		list = append(list, row)
	}
	slices.SortFunc(list, func(a, b verdict.Window) int { return cmp.Compare(a.Fault, b.Fault) })
	return list
}

// countInFault counts the attempts that may have felt a fault, and the keys that they were for.
func (t *totals) countInFault(row *verdict.Window, w *window, all faultTimeline) {
	struck, shared := map[int32]bool{}, map[int32]bool{}
	var took []int64
	row.Errors = new(int64)
	for m := range t.marks.all() {
		if !m.in(w) {
			continue
		}
		row.Attempts++
		isLater := func(o window) bool { return cmp.Or(cmp.Compare(o.struck, w.struck), o.id-w.id) > 0 && m.in(&o) }
		*row.Errors += int64(ones(m.isError && !slices.ContainsFunc(all, isLater)))
		switch n := &row.Answers; {
		case m.status == 0:
			n.None++
		case contract.Success(m.status):
			n.OK++
		case m.status == http.StatusConflict, m.status == http.StatusTooEarly:
			n.Conflict++
		case m.status == http.StatusServiceUnavailable:
			n.Unavailable++
		case m.status >= http.StatusInternalServerError:
			n.Failed++
		default:
			n.Other++
		}
		if m.status != 0 {
			took = append(took, m.took)
		}
		if m.key >= 0 {
			struck[m.key] = true
		}
	}
	row.P50, row.P99, row.Max = stats.Exact(took)

	for m := range t.marks.all() {
		if struck[m.key] && slices.ContainsFunc(all, func(o window) bool { return o.id != w.id && m.in(&o) }) {
			shared[m.key] = true
		}
	}
	row.Keys, row.Shared = int64(len(struck)), int64(len(shared))

	// Keys without a final answer when the fault had healed.
	for place := range struck {
		k := t.keys[place]
		if w.healed == forever || k.first > w.healed || k.final <= w.healed {
			continue
		}
		row.Unsettled++
		if k.final != forever {
			row.Longest = max(row.Longest, time.Duration(k.final-w.healed))
		}
	}
}

func (m *mark) in(w *window) bool { return w.affectedRequest(int(m.replica), m.done-m.took, m.done) }

// counted is what an invariant counted for a fault; nil if it was not judged, which is not the same as none.
func counted(v verdict.Verdict, id string, fault int, of func(verdict.FaultCounts) int64) *int64 {
	for _, f := range v.Findings {
		if f.Invariant != id || (f.Status != result.Held && f.Status != result.Violated) {
			continue
		}
		for _, tally := range f.Faults {
			if tally.Fault == fault {
				n := of(tally)
				return &n
			}
		}
	}
	return nil
}
