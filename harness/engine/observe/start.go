package observe

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/target"
)

// RowsOfWork counts the rows in the tables by which an execution is known. It asks the database, because no capture
// shows a table that is dropped. known is false if it cannot tell.
func (o *Observer) RowsOfWork(ctx context.Context) (rows int, known bool) {
	if !o.Active() || o.bed.EvidenceDSN() == "" {
		return 0, false
	}
	totals, err := evidence.Stores{SQL: o.bed.EvidenceDSN()}.ReadTotals(ctx)
	if err != nil {
		return 0, false
	}
	for _, table := range o.Model().LastingTables() {
		n, found := totals[evidence.Sum{Table: table[strings.LastIndex(table, ".")+1:]}]
		rows, known = rows+int(n), known || found
	}
	return rows, known
}

// CheckStart runs the start of a server process. It fails if that removes the work of earlier requests: then no crash
// can be judged.
func (o *Observer) CheckStart(ctx context.Context, start func(context.Context) error) error {
	before, _ := o.RowsOfWork(ctx)
	if err := start(ctx); err != nil || before == 0 {
		return err
	}
	if after, known := o.RowsOfWork(ctx); known && after < before {
		return o.wipedAtStart(o.Model().LastingTables())
	}
	return nil
}

// CheckRestart is CheckStart for a testbed that rewinds, after an operation that has changed some tables. That may have
// added no row, so it compares their sums too.
func (o *Observer) CheckRestart(ctx context.Context, tables []string, restart func(context.Context) error) error {
	if o.bed.EvidenceDSN() == "" {
		return nil
	}
	stores := evidence.Stores{SQL: o.bed.EvidenceDSN()}
	before, _ := stores.ReadTotals(ctx) // as in RowsOfWork
	if err := restart(ctx); err != nil {
		return err
	}
	after, err := stores.ReadTotals(ctx)
	for sum, was := range before {
		rows := evidence.Sum{Table: sum.Table}
		holdsWork := slices.ContainsFunc(tables, func(table string) bool { return table[strings.LastIndex(table, ".")+1:] == sum.Table })
		if err == nil && holdsWork && after[sum] != was && after[rows] <= before[rows] {
			return o.wipedAtStart(tables)
		}
	}
	return nil
}

func (o *Observer) wipedAtStart(tables []string) error {
	return fmt.Errorf("%w: %s: start: the service drops or empties its tables when it starts (%s), so no crash can be judged; "+
		"switch that off for the test, such as by a variable under start.env",
		target.ErrMisfit, o.bed.Target.File(), strings.Join(tables, ", "))
}
