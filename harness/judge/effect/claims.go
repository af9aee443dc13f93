package effect

import (
	"encoding/json"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// Claims lists the times that a window has written into rows, each set back by some whole seconds. For a claim in those
// rows, that is as if the time had passed. What w.Ended has set back already goes back further.
func (m *Model) Claims(w Window, by time.Duration) (claims []Lease) {
	if !m.controls.usable() {
		return nil
	}
	got, now := m.meter.measure(&w, w.Changes), newClock(m.facts.Started.Add(-Backdated), w.End)
	for _, r := range got.rows {
		if r.gone || !r.store.holdsRows() || r.store.HoldsKeys() {
			continue
		}
		claim := Lease{Table: m.names.kinds.stored(r.table)}
		for column, value := range delta.Read(r.last).Members {
			is := w.stored(claim.Table, column, value.JSON())
			written := !r.existed || r.cells[path{Column: column}] != nil
			if earlier := now.backdate(delta.Read([]byte(is)), by); written && earlier != "" && !got.hasSent(value.String()) {
				claim.Times = append(claim.Times, LeaseTime{column, is, earlier})
			}
		}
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

// SetBack returns each time in a row that is not older than a span, by its column, as it would be after a wait.
func SetBack(row []byte, span, wait time.Duration) map[string]json.RawMessage {
	now, times := newClock(time.Now().Add(-span), time.Now()), map[string]json.RawMessage{}
	for column, value := range delta.Read(row).Members {
		at := delta.Parse(value.String())
		if earlier := now.backdate(value, wait); earlier != "" && now.unit(at) != 0 && float(at.N)*now.unit(at) >= now.from {
			times[column] = json.RawMessage(earlier)
		}
	}
	return times
}
