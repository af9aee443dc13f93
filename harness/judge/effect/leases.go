package effect

import (
	"bytes"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// This file finds the times for which a service's own job may be waiting, so that a test can let them pass.

// Backdated is how far the times of a lease are set back. Providers keep their idempotency keys for much longer.
const Backdated = time.Hour

// Lease holds the times that a job has written into a row whose work is still open: when it took the row, until when it
// holds it, or when it will try again. A short-lived row that names an open row is its lock, and all its times count.
type Lease struct {
	Table string      `json:"table"`
	Times []LeaseTime `json:"times"`
}

// LeaseTime is a time in a column, and the same time set back. Both are in JSON, as a change has them.
type LeaseTime struct {
	Column  string `json:"column"`
	Is      string `json:"is"`
	Earlier string `json:"earlier"`
}

// Leases lists those of the rows that a window has added.
func (m *Model) Leases(w Window) (leases []Lease) {
	if !m.controls.usable() {
		return nil
	}
	got, now := m.meter.measure(&w, w.Changes), newClock(m.facts.Started, w.End)
	updated := updatedCells(append(slices.Clip(m.controls.fresh), got))
	open := m.openRows(got)
	for _, r := range open {
		lease, isLock := Lease{Table: r.table}, m.queues.drained[r.table] && slices.ContainsFunc(open, func(job *row) bool {
			return job.table != r.table && job.id != "" && r.document().hasMember(job.id)
		})
		for column, value := range delta.Read(r.last).Members {
			earlier := now.backdate(value, Backdated)
			if earlier != "" && (isLock || updated[Place{r.table, column}]) && !got.hasSent(value.String()) {
				lease.Times = append(lease.Times, LeaseTime{column, value.JSON(), earlier})
			}
		}
		if len(lease.Times) > 0 {
			leases = append(leases, lease)
		}
	}
	return leases
}

// MayRekey reports whether the test may have changed the idempotency key of a call, by setting a time back. Each execution
// must write that time, and the job must have kept it when it took the row again. The time of a lease is written anew.
func (m *Model) MayRekey(w Window) bool {
	isCall := func(c Change) bool { return c.Store == Calls }
	if len(w.Ended) == 0 || !m.controls.usable() || !slices.ContainsFunc(w.Changes, isCall) {
		return false
	}
	usual := updatedCells(m.controls.fresh)
	isUsual := func(l Lease) bool {
		return slices.ContainsFunc(l.Times, func(t LeaseTime) bool { return usual[Place{l.Table, t.Column}] })
	}
	if !slices.ContainsFunc(w.Ended, isUsual) { // measuring the traffic of a run takes long
		return false
	}
	got := m.meter.measure(&w, w.Changes)
	keeps := func(r *row) bool {
		return slices.ContainsFunc(w.Ended, func(l Lease) bool {
			return l.Table == r.table && slices.ContainsFunc(l.Times, func(t LeaseTime) bool {
				return usual[Place{r.table, t.Column}] && delta.At(r.last, t.Column).JSON() == t.Is
			})
		}) && (r.gone || !m.isOpen(&w, r))
	}
	isKeyed := func(r *row) bool { return r.store == Calls && readCall(r).Key != "" }
	return slices.ContainsFunc(got.rows, isKeyed) && slices.ContainsFunc(got.rows, keeps)
}

// updatedCells finds the columns of new rows that were written again. The other times of such a row tell of its
// operation, and a job may send them or make a key of them.
func updatedCells(windows []*measured) map[Place]bool {
	out := map[Place]bool{}
	for _, w := range windows {
		for _, r := range w.rows {
			for at := range r.cells {
				if !r.existed && at.Inner == "" {
					out[Place{r.table, at.Column}] = true
				}
			}
		}
	}
	return out
}

// countOpenJobs counts the open rows in the tables from which jobs take their work.
func (m *Model) countOpenJobs(w Window) (n int) {
	if !m.controls.usable() || !m.declared.Deferred {
		return 0
	}
	for _, r := range m.openRows(m.meter.measure(&w, w.Changes)) {
		if m.queues.drained[r.table] || m.queues.isHandedOver(r.table) {
			n++
		}
	}
	return n
}

func (m *Model) openRows(w *measured) []*row {
	return slices.DeleteFunc(slices.Clone(w.rows), func(r *row) bool {
		return !r.isNew() || !r.store.holdsRows() || r.store.HoldsKeys() || !m.isOpen(w.Window, r)
	})
}

// isOpen reports whether a new row is not yet removed, or marked, as those of the fresh controls are.
func (m *Model) isOpen(w *Window, r *row) bool {
	alone := &measured{Window: w, names: m.names, tallies: map[aspect]*tally{}}
	m.meter.addRow(alone, r)
	return m.queues.drained[r.table] || slices.ContainsFunc(m.controls.usual, func(a aspect) bool {
		return m.controls.isInEachNewRow(a, r.table) && !alone.of(a).nonzero()
	})
}

// hasSent reports whether a call or a message holds a time. A second attempt must then be able to send the same.
func (w *measured) hasSent(text string) bool {
	const toMillisecond = len("2006-01-02T15:04:05.000")
	start := []byte(text[:min(len(text), toMillisecond)])
	return slices.ContainsFunc(w.rows, func(r *row) bool { return !r.store.holdsRows() && bytes.Contains(r.last, start) })
}

var toTheSecond = regexp.MustCompile(`^"\d{4}-\d\d-\d\d([T ])\d\d:\d\d(:\d\d)?`)

// backdate sets a time back and keeps its form. It returns "" for a value that is no time.
func (c clock) backdate(value delta.Node, by time.Duration) string {
	if found := toTheSecond.FindStringSubmatch(value.JSON()); found != nil {
		layout := (`"2006-01-02` + found[1] + "15:04:05")[:len(found[0])]
		at, err := time.Parse(layout, found[0])
		if err != nil {
			return ""
		}
		return at.Add(-by).Format(layout) + value.JSON()[len(found[0]):]
	}
	whole, _, _ := strings.Cut(value.String(), ".")
	n, err := strconv.ParseInt(whole, 10, 64)
	if s := delta.Parse(whole); err == nil && s.IsNumber() && c.unit(s) != 0 {
		units := int64(by.Seconds()/c.unit(s) + 0.5)
		return strings.Replace(value.JSON(), whole, strconv.FormatInt(n-units, 10), 1)
	}
	return ""
}

// Undo gives a change the times that it would have if the lease had not been set back.
func (l Lease) Undo(c Change) Change {
	if c.Table != l.Table {
		return c
	}
	for _, row := range []*[]byte{(*[]byte)(&c.Old), (*[]byte)(&c.New)} {
		for _, t := range l.Times {
			if delta.At(*row, t.Column).JSON() == t.Earlier {
				*row = delta.With(*row, t.Column, t.Is)
			}
		}
	}
	return c
}
