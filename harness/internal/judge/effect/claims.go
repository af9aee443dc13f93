package effect

import (
	"time"

	"github.com/tidwall/gjson"
)

// Claims lists the times that a window has written into rows, each set back by some whole seconds. For a claim in those
// rows, that is as if the time had passed. What w.Ended has set back already goes back further.
func (m *Model) Claims(w Window, by time.Duration) (claims []Lease) {
	if !m.usable() {
		return nil
	}
	got, now := m.measure(&w, w.Changes), newClock(m.facts.Started.Add(-Backdated), w.End)
	for _, r := range got.rows {
		if r.gone || !r.store.holdsRows() || r.store.HoldsKeys() {
			continue
		}
		claim := Lease{Table: r.table}
		gjson.ParseBytes(r.last).ForEach(func(column, value gjson.Result) bool {
			is := w.stored(r.table, column.Str, value.Raw)
			written := !r.existed || r.cells[path{column: column.Str}] != nil
			if earlier := now.backdate(gjson.Parse(is), by); written && earlier != "" && !got.hasSent(value.String()) {
				claim.Times = append(claim.Times, LeaseTime{column.Str, is, earlier})
			}
			return true
		})
		if len(claim.Times) > 0 {
			claims = append(claims, claim)
		}
	}
	return claims
}

// stored is what the store has in place of a value that the service has written.
func (w Window) stored(table, column, value string) string {
	for _, lease := range w.Ended {
		for _, t := range lease.Times {
			if lease.Table == table && t.Column == column && t.Is == value {
				value = t.Earlier
			}
		}
	}
	return value
}
