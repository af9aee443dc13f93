package stages

import (
	"cmp"
	"context"
	"math"
	"net/http"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
	"github.com/idemstorm/idemstorm/harness/internal/probe/run"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/unnamed"
)

// This file puts the routes of a test into its queue, and joins their results.

// routesAtOnce is two for each processor, since a test waits for about half of its time.
func (t *Test) routesAtOnce() int {
	if width(t.o.Target, 0) == 1 {
		return 1
	}
	return cmp.Or(t.o.Parallel, usualWidth*runtime.NumCPU())
}

func (t *Test) takeTurns(ctx context.Context, turns []*routeTurn, b *board) {
	turns = readsLast(turns)
	q := &queue{pool: t.pool, seats: t.routesAtOnce()}
	alone := usualWidth*len(turns) > q.seats
	if !alone { // the room of each route bounds its stages
		q.seats = math.MaxInt
	} else if q.seats > 1 && t.o.Parallel == 0 {
		q.spare = q.seats
		if t.shared.Short {
			q.closed = q.seats - usualWidth
		}
	}
	var shown run.Progress = &heldProgress{}
	if t.o.Progress != nil {
		shown = t.o.Progress("routes")
	}
	b.showOn(shown)
	count := newRouteCount(shown, len(turns), len(turns) > q.seats)
	defer shown.Done()
	for _, turn := range turns {
		turn.ticket, turn.alone, turn.board = q.join(), alone, b
	}
	defer watchTimers(ctx, turns)()
	var running sync.WaitGroup
	for _, turn := range turns {
		checked := make(chan struct{})
		turn.checked = sync.OnceFunc(func() { close(checked) })
		running.Go(func() {
			defer turn.ticket.leave()
			defer turn.checked()
			defer turn.Timers.Leave()
			turn.ticket.awaitFirst(ctx)
			count.begin()
			result, err := turn.runNearest(ctx)
			turn.err = err
			b.set(turn.of.Route, result)
			ended := count.end()
			if ctx.Err() == nil && ended < len(turns) { // after the last route, the whole table follows
				b.tellEndOf(turn.of.Route, ended, len(turns))
			}
		})
		if turn.own == turn.file { // the others get what it adds to the file
			<-checked
		}
	}
	running.Wait()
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
}

func (t *Test) newBoard(routes []*route) *board {
	b := &board{test: t, results: make([]combined.Result, len(routes))}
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
	return combined.Result{Stages: []combined.Stage{{Name: "check", NotRun: interrupted}}}
}

func (b *board) set(route combined.Route, result combined.Result) {
	b.mu.Lock()
	defer b.mu.Unlock()
	i := b.indexOf(route)
	b.routes[i], b.results[i] = route, result
	b.test.publish(b.join())
	if b.table != nil {
		b.table.SetRow(i, b.row(i))
	}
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
	if len(turns) == 0 || slices.ContainsFunc(turns, func(r *routeTurn) bool { return r.err == nil }) {
		return nil
	}
	return turns[0].err
}
