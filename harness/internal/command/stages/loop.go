package stages

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
	"github.com/idemstorm/idemstorm/reports"
)

// This file is the loop of a test. All routes have one tier before any has the next, so that the likeliest harm of
// each route comes first, and a test that is stopped has still looked at each.

// inTiers calls play for each tier, and prints its line. play returns the result of all routes so far.
// After a stop, the table says how far the test has come.
func (t *Test) inTiers(ctx context.Context, play func(combined.Tier) combined.Result) (sofar combined.Result) {
	for _, tier := range combined.Tiers {
		sofar = play(tier)
		isStopped := ctx.Err() != nil || t.err != nil || t.o.Time > 0 && time.Since(t.began) >= t.o.Time
		if line := reports.NewCombined(sofar).TierLine(tier); line != "" && !isStopped {
			t.tell(line)
		}
	}
	return sofar
}

// runOne tests a target with one route.
func (t *Test) runOne(ctx context.Context) (combined.Result, error) {
	if t.o.Parallel != 1 {
		places, stop := t.watchTimers(ctx, 1)
		defer stop()
		t.timers, t.shared.Route.Timers = places[0], places[0]
	}
	result := t.inTiers(ctx, func(tier combined.Tier) combined.Result {
		t.play(ctx, tier, t.pace.width)
		if tier == combined.Rest {
			t.finish(ctx)
		}
		return t.sofar
	})
	return result, t.err
}

// Two passes over a route are no tiers of their own.
const (
	checkAlone combined.Tier = 0
	// lastWaits fetches the results of stages that have waited beside the loop.
	lastWaits = combined.Rest + 1
)

// play takes a route to the end of a tier. A stage that asks for a repair stays open until that is made.
func (t *Test) play(ctx context.Context, tier combined.Tier, width func() int) {
	defer t.onTheClock()()
	for again := !t.isOver; again; again = t.repair(ctx) {
		t.runOpenStages(ctx, tier, width)
	}
	if tier != checkAlone {
		t.offerTimers()
	}
}

// finish ends the test of a route.
func (t *Test) finish(ctx context.Context) {
	t.play(ctx, lastWaits, func() int { return 1 })
	t.isOver = true
	t.saveWait()
}

// runOpenStages runs the stages up to a tier that have no result. The others need that of the check.
func (t *Test) runOpenStages(ctx context.Context, tier combined.Tier, width func() int) {
	if t.round == nil && !t.beginRound(ctx) {
		return
	}
	r := t.round
	ctx, r.end = context.WithCancel(ctx)
	defer r.end()
	r.runStage(ctx, 0)
	if r.has(0) {
		open := r.open(tier)
		each(open, r.mayBegin, width, 0, func(n int, _ func()) { r.runStage(ctx, n) })
	}
	t.sofar = r.result()
}

// each calls do for all items in their order, as soon as one is ready, and for at most width of them at a time. An item
// that begins a long wait may call rests. Up to spare such items then let another one begin.
func each[T any](items []T, ready func(T) bool, width func() int, spare int, do func(item T, rests func())) {
	type change struct{ running, resting int }
	changes := make(chan change, 2*len(items))
	items = slices.Clone(items)
	for now := (change{}); len(items) > 0 || now.running > 0; {
		at := slices.IndexFunc(items, ready)
		if at < 0 || now.running-min(now.resting, spare) >= width() {
			c := <-changes
			now = change{now.running + c.running, now.resting + c.resting}
			continue
		}
		item := items[at]
		items = slices.Delete(items, at, at+1)
		now.running++
		go func() {
			var rested atomic.Int64
			do(item, func() {
				if rested.CompareAndSwap(0, 1) {
					changes <- change{resting: 1}
				}
			})
			changes <- change{-1, -int(rested.Swap(1))}
		}()
	}
}
