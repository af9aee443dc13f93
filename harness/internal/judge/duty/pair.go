package duty

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/facts/result"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
)

// This file says when a request that cannot be sent as a new operation needs a rival all the same.

// Totals lists the tables in which an execution moves a number for work in another place, as an order moves a stock.
// Different operations share such a row.
func Totals(moves []Move, ledger result.Ledger) (tables []string) {
	for _, m := range moves {
		isElsewhere := func(e result.Entry) bool {
			return e.Account == result.AccountCompared && !holdsWork(result.Ledger{e}, m.Table)
		}
		if slices.ContainsFunc(ledger, isElsewhere) {
			tables = schedule.AddNew(tables, m.Table)
		}
	}
	return tables
}

// FirstUses sorts tables by the first step of an execution that uses them. It leaves out those that no step names.
func FirstUses(steps []schedule.Step, tables []string) (shown Shown) {
	for _, table := range tables {
		for _, s := range steps {
			as := accessTo(table, s)
			if as&(schedule.Locks|schedule.Deletes) != 0 {
				shown.LockedFirst = append(shown.LockedFirst, table)
				break
			}
			if as&schedule.Sees != 0 {
				shown.ReadFirst = append(shown.ReadFirst, table)
				break
			}
		}
	}
	return shown
}

// sharedTable has the row for the duty Pair; "" for none. isSure is false if no step shows how that row is used.
func (e Execution) sharedTable() (table string, isSure bool) {
	if e.Shared != "" {
		return e.Shared, true
	}
	for _, total := range e.Totals {
		if slices.Contains(e.Shown.ReadFirst, total) {
			return total, true
		}
		if !slices.Contains(e.Shown.LockedFirst, total) {
			table = total
		}
	}
	return table, false
}

// weighPair completes that duty for a request that may have no rival.
func (e Execution) weighPair(d *Duty) {
	_, isSure := e.sharedTable()
	switch {
	case e.Shared != "":
	case e.Shown.Raised == Repeated && len(e.Totals) == 1: // its duplicates were other operations, and have met at the limit
		d.Status, d.Why = Done, ""
	case !isSure:
		d.Status = OutOfReach
	}
}
