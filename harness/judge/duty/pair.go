package duty

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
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

// FirstUses finds the tables that an execution locks or changes before it reads them.
func FirstUses(steps []schedule.Step, tables []string) (shown Shown) {
	for _, table := range tables {
		for _, s := range steps {
			as := accessTo(table, s)
			if as&locking != 0 {
				shown.LockedFirst = append(shown.LockedFirst, table)
				break
			}
			if as&schedule.Sees != 0 {
				break
			}
		}
	}
	return shown
}

// sharedTable has the row for the duty Pair; "" for none. A total needs no rival if a step locks it first, or if
// trials show that the request only adds to it.
func (e Execution) sharedTable() string {
	if e.Shared != "" {
		return e.Shared
	}
	for _, total := range e.Totals {
		if !slices.Contains(e.Shown.LockedFirst, total) {
			return total
		}
	}
	return ""
}

// weighPair completes that duty for a request whose duplicates were other operations, and have met at the limit.
func (e Execution) weighPair(d *Duty) {
	if e.Shared == "" && e.Shown.Raised == Repeated && len(e.Totals) == 1 {
		d.Status, d.Why = Done, ""
	}
}
