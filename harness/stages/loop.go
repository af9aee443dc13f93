package stages

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/reports"
)

// This file is the loop of a test. All routes have one tier before any has the next, so that the likeliest harm of
// each route comes first, and a test that is stopped has still looked at each.

// inTiers calls play for each tier, and tells a line for each but the last, which the verdict follows. play returns the
// result of all routes so far, and the error that has ended the test. After a stop, the table says how far the test has come.
func inTiers(ctx context.Context, c *clock, tell func(string), play func(combined.Tier) (combined.Result, error)) (sofar combined.Result, err error) {
	for _, tier := range combined.Tiers {
		sofar, err = play(tier)
		isStopped := ctx.Err() != nil || err != nil || c.isOver()
		if line := reports.Combined(sofar).TierLine(tier); line != "" && !isStopped && tier != combined.Rest {
			tell(line)
		}
	}
	return sofar, err
}

// runOne tests a target with one route.
func runOne(ctx context.Context, t *routeTest) (combined.Result, error) {
	o := t.setup.o
	if o.Parallel != 1 {
		places, stop := t.on.watchTimers(ctx, 1)
		defer stop()
		t.timers = places[0]
	}
	return inTiers(ctx, t.clock, o.tell, func(tier combined.Tier) (combined.Result, error) {
		t.play(ctx, tier, t.on.pace.width)
		if tier == combined.Rest {
			t.finish(ctx)
		}
		return t.sofar, t.err
	})
}
