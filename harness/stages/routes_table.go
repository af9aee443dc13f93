package stages

import (
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/probe"
	"github.com/idemstorm/idemstorm/harness/probe/compete"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/reports"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/terminal"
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
// A route that others may still race gets none.
func (b *board) tellEndOf(route combined.Route, ended, all int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if i := b.indexOf(route); b.table == nil && !model.RouteSoFar(b.soFar(i)).AwaitsPairs {
		b.o.tell(fmt.Sprintf("%s (%d of %d routes)", b.row(i), ended, all))
	}
}

// notePairs keeps the routes that the test of a route may race.
func (b *board) notePairs(turn *routeFile) {
	b.mu.Lock()
	defer b.mu.Unlock()
	own := b.indexOf(turn.of.Route)
	for i, other := range b.routes {
		if slices.ContainsFunc(turn.Rivals, func(r compete.Rival) bool { return r.Name == other.Title }) {
			b.rivals[own] = append(b.rivals[own], i)
		}
	}
}

// mayStillRace is true for an open stage of pairs, and for the check that comes before those are planned.
func mayStillRace(s combined.Stage) bool {
	return s.NotRun == interrupted && !s.LeftOut && (s.Name == "check" || combined.Whole(s.Name) == probe.Compete)
}

// pairsWith lists the stages of other routes that may still race the i-th route, or whose race has shown a violation.
func (b *board) pairsWith(i int) (stages []combined.Stage) {
	for other, result := range b.results {
		if !slices.Contains(b.rivals[other], i) {
			continue
		}
		for _, s := range result.Stages {
			alone := combined.Result{Stages: []combined.Stage{s}}
			hasFailed := combined.Whole(s.Name) == probe.Compete && len(alone.Judge().Findings) > 0
			if s.Route = b.routes[other].Name; hasFailed || mayStillRace(s) {
				stages = append(stages, s)
			}
		}
	}
	return stages
}

// soFar is the result of the i-th route, after the stages of other routes that concern it. The caller holds the lock.
func (b *board) soFar(i int) combined.Result {
	of := b.o.Target
	own := b.results[i]
	own.Routes = b.routes
	own.Accept, own.MayRepeat, own.Declined = of.Accept, of.MayRepeat, of.Untested
	own.Stages = slices.Clone(own.Stages)
	if len(own.Stages) == 0 { // the route is not tested
		own.Stages = notReached(combined.Duplicates).Stages
	}
	for n := range own.Stages {
		own.Stages[n].Route = b.routes[i].Name
	}
	own.Stages = append(b.pairsWith(i), own.Stages...)
	return own
}

// row is the line of the i-th route. The caller holds the lock.
func (b *board) row(i int) string {
	var row strings.Builder
	_ = reports.Combined(b.soFar(i)).WriteLastStage(&row, terminal.Terminal{Width: 80}) // a builder takes all
	return b.o.Target.Redactor().Text(strings.TrimSpace(row.String()))
}
