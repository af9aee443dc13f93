package stages

import (
	"context"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
	"github.com/idemstorm/idemstorm/harness/internal/probe/run"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/unnamed"
)

// This file puts the routes of a test through its tiers, and joins their results.

func (t *Test) takeTurns(ctx context.Context, turns []*routeTurn, b *board) {
	turns = readsLast(turns)
	var shown run.Progress = &heldProgress{}
	if t.o.Progress != nil {
		shown = t.o.Progress("routes")
	}
	b.showOn(shown)
	defer shown.Done()
	places, stop := t.watchTimers(ctx, len(turns))
	defer stop()
	for i, turn := range turns {
		turn.board, turn.Timers = b, places[i]
		b.notePairs(turn)
	}
	t.pace.noteResult(b.whole())
	t.inTiers(ctx, func(tier combined.Tier) combined.Result {
		shown.Phase(tier.String(), int64(len(turns)))
		t.eachRoute(ctx, turns, tier, shown)
		switch {
		case tier == combined.Duplicates && t.lookAgain(ctx, turns):
			t.eachRoute(ctx, turns, tier, &heldProgress{})
		case tier == combined.Rest:
			t.eachRoute(ctx, turns, lastWaits, &heldProgress{})
		}
		if tier == combined.Duplicates {
			_ = t.pace.endChecks(ctx) // no result depends on a testbed that is no longer needed
		}
		return b.whole()
	})
}

// eachRoute takes all routes to the end of a tier. If they are few, the stages of each may run side by side.
func (t *Test) eachRoute(ctx context.Context, turns []*routeTurn, tier combined.Tier, shown run.Progress) {
	open := slices.DeleteFunc(slices.Clone(turns), func(r *routeTurn) bool { return r.isDone })
	shown.Add(int64(len(turns) - len(open)))
	var ended atomic.Int64
	ended.Store(int64(len(turns) - len(open)))
	share := func() int { return max(1, t.pace.width()/len(open)) }
	play := func(r *routeTurn, rests func()) {
		r.play(ctx, tier, share, rests)
		shown.Add(1)
		if !r.isDone || ctx.Err() != nil {
			return
		}
		if n := int(ended.Add(1)); n < len(turns) { // after the last route, the whole table follows
			r.board.tellEndOf(r.of.Route, n, len(turns))
		}
	}
	rest := open
	if len(open) > 0 && open[0].test == nil && open[0].own == open[0].file { // the others get what it adds to the file
		play(open[0], nil)
		rest = open[1:]
	}
	each(rest, func(*routeTurn) bool { return true }, t.pace.width, t.pace.spare(), play)
}

// readsLast puts recorded GET requests behind the others. They mostly fill caches, which is seldom a harm, and may need
// new processes for each attempt.
func readsLast(turns []*routeTurn) []*routeTurn {
	var writes, reads []*routeTurn
	for _, turn := range turns {
		if k := turn.of.kept; k != nil && k.Method == http.MethodGet {
			reads = append(reads, turn)
		} else {
			writes = append(writes, turn)
		}
	}
	return append(writes, reads...)
}

// board has the latest result of each route. Its methods are safe for concurrent use.
type board struct {
	test *Test

	mu      sync.Mutex
	routes  []combined.Route
	results []combined.Result // of each of them
	table   routeTable        // nil without a terminal
	rivals  map[int][]int     // the routes that the test of each one may race
}

func (t *Test) newBoard(routes []*route) *board {
	b := &board{test: t, results: make([]combined.Result, len(routes)), rivals: map[int][]int{}}
	for i, r := range routes {
		b.routes = append(b.routes, r.Route)
		if r.NotTested == "" {
			b.results[i] = notReached()
		}
	}
	return b
}

// notReached is the result of a route whose test has not begun.
func notReached() combined.Result {
	return combined.Result{Stages: []combined.Stage{{Name: "check", Tier: combined.Duplicates, NotRun: interrupted}}}
}

func (b *board) set(route combined.Route, result combined.Result) {
	b.mu.Lock()
	defer b.mu.Unlock()
	i := b.indexOf(route)
	b.routes[i], b.results[i] = route, result
	b.test.publish(b.join())
	if b.table == nil {
		return
	}
	if !slices.ContainsFunc(result.Stages, mayStillRace) {
		for _, rival := range b.rivals[i] {
			b.table.SetRow(rival, b.row(rival))
		}
	}
	b.table.SetRow(i, b.row(i))
}

func (b *board) indexOf(route combined.Route) int {
	return slices.IndexFunc(b.routes, func(r combined.Route) bool { return r.Name == route.Name })
}

func (b *board) whole() combined.Result {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.join()
}

func (b *board) join() combined.Result {
	t, of := b.test, b.test.o.Target
	result := combined.Result{
		Name: of.Name, Target: t.o.File, Accept: of.Accept, Budget: t.o.Time, Took: time.Since(t.began), Depth: t.depth(),
		MayRepeat: of.MayRepeat, Declined: of.Untested, Network: unnamed.Network(of), Routes: slices.Clone(b.routes),
		Renamed: t.renamed, InOtherShards: t.inOtherShards,
	}
	stages := 0
	for _, own := range b.results {
		stages += len(own.Stages)
	}
	result.Stages = slices.Grow(result.Stages, stages)
	for i, own := range b.results {
		for _, s := range own.Stages {
			s.Route = b.routes[i].Name
			result.Stages = append(result.Stages, s)
		}
		result.Network = result.Network.Or(own.Network)
	}
	return result
}

// errorOfAll is that of the first route, if no route came past its check.
func errorOfAll(turns []*routeTurn) error {
	if len(turns) == 0 || slices.ContainsFunc(turns, func(r *routeTurn) bool { return r.err() == nil }) {
		return nil
	}
	return turns[0].err()
}
