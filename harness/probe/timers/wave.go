package timers

import (
	"cmp"
	"context"
	"os"
	"slices"
	"sync"
)

// Run lets time pass for a single route.
func Run(ctx context.Context, r *Route) Result {
	wave(ctx, []*Route{r})
	return r.result
}

// wave lets time pass once, and gives each route its result. A pair begins with the data of one route, and takes each
// other one that works there too.
func wave(ctx context.Context, routes []*Route) {
	var pairs []*pair
	var waiting sync.WaitGroup
	for left := routes; len(left) > 0 && takesPair(os.DirFS("/"), len(pairs)); {
		p := &pair{host: left[0]}
		pairs = append(pairs, p)
		left = p.fill(ctx, left[1:])
		waiting.Go(func() { p.finish(ctx) })
	}
	waiting.Wait()
	var steps []string
	for _, p := range pairs {
		steps = slices.Concat(steps, p.meeting.steps())
	}
	for _, r := range routes {
		r.result = Result{Used: cmp.Or(r.result.Used, r.tableIn(steps))}
		if !slices.ContainsFunc(pairs, func(p *pair) bool { return p.err == nil }) { // nothing is known of the timers
			r.result.Err = pairs[0].err
		}
	}
	for _, p := range pairs {
		p.giveResults()
	}
}
