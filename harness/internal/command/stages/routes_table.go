package stages

import (
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
	"github.com/idemstorm/idemstorm/harness/internal/probe/run"
	"github.com/idemstorm/idemstorm/reports"
)

// This file shows how each route stands while the test runs: a terminal redraws a table, and a log gets a line when a
// route ends. Package reports has the words.

// routeTable is a display of progress that can redraw a row for each route.
type routeTable interface{ SetRow(n int, row string) }

// showOn gives the rows to a display that has a table, now and after each change.
func (b *board) showOn(shown run.Progress) {
	table, redraws := shown.(routeTable)
	if !redraws {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.table = table
	for i := range slices.Backward(b.routes) { // a screen without room for all shows the rows that were set last
		table.SetRow(i, b.row(i))
	}
}

// tellEndOf writes a line such as "✓ POST /orders  no violation found (2 of 9 routes)", unless a table shows that.
func (b *board) tellEndOf(route combined.Route, ended, all int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.table == nil {
		b.test.tell(fmt.Sprintf("%s (%d of %d routes)", b.row(b.indexOf(route)), ended, all))
	}
}

// row is the line of the i-th route. The caller holds the lock.
func (b *board) row(i int) string {
	of := b.test.o.Target
	own := b.results[i]
	own.Routes, own.Renamed = b.routes, b.test.renamed
	own.Accept, own.MayRepeat, own.Declined = of.Accept, of.MayRepeat, of.Untested
	own.Stages = slices.Clone(own.Stages)
	if len(own.Stages) == 0 { // the route is not tested
		own.Stages = notReached().Stages
	}
	for n := range own.Stages {
		own.Stages[n].Route = b.routes[i].Name
	}
	var row strings.Builder
	_ = reports.NewCombined(own).WriteLastStage(&row, reports.Terminal{Width: 80}) // a builder takes all
	return of.Redactor().Text(strings.TrimSpace(row.String()))
}
