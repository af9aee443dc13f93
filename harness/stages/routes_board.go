package stages

import (
	"slices"
	"sync"

	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/testbed/unnamed"
)

// board has the latest result of each route. Its methods are safe for concurrent use.
type board struct {
	o       Options // of the whole test
	clock   *clock
	publish func(combined.Result) // takes the result of all routes after each change

	inOtherShards int // routes that other shards test
	notChosen     int // routes that --route or --shard leaves out

	mu      sync.Mutex
	routes  []combined.Route
	results []combined.Result // of each of them
	table   routeTable        // nil without a terminal
	rivals  map[int][]int     // the routes that the test of each one may race
}

func newBoard(o Options, c *clock, publish func(combined.Result), routes []*route) *board {
	b := &board{o: o, clock: c, publish: publish, results: make([]combined.Result, len(routes)), rivals: map[int][]int{}}
	for i, r := range routes {
		b.routes = append(b.routes, r.Route)
		if r.NotTested == "" {
			b.results[i] = notReached(combined.Duplicates)
		}
	}
	return b
}

// notReached is the result of a route whose test has not begun.
func notReached(first combined.Tier) combined.Result {
	return combined.Result{Stages: []combined.Stage{{Name: "check", Tier: first, NotRun: interrupted}}}
}

func (b *board) set(route combined.Route, result combined.Result) {
	b.mu.Lock()
	defer b.mu.Unlock()
	i := b.indexOf(route)
	b.routes[i], b.results[i] = route, result
	b.publish(b.join())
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
	of := b.o.Target
	result := combined.Result{
		Name: of.Name, Target: b.o.File, Accept: of.Accept, Budget: b.o.Time, Took: b.clock.took(), Depth: b.o.depth(),
		MayRepeat: of.MayRepeat, Declined: of.Untested, Network: unnamed.Network(of), Routes: slices.Clone(b.routes),
		InOtherShards: b.inOtherShards, NotChosen: b.notChosen,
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
