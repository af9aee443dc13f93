package timers

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/measure"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// This file decides for how long time passes.

// longestWatch lets a timer that ticks each minute see data half a minute old.
const longestWatch = 95 * time.Second

// overdue is an age at which a sweeper takes a row, also one that waits for a day.
const overdue = 25 * time.Hour

// watch lets time pass in rounds. In each round, all timers fire. The rows begin as old as the longest timer. If a timer
// looks at them and does nothing, it gets them overdue too.
func (p *pair) watch(ctx context.Context) error {
	const tickTakes = 2 * time.Second
	f, period := &p.facts, time.Duration(0)
	if !p.host.KnowsTimers || slices.ContainsFunc(p.watched, func(w watched) bool { return !w.KnowsTimers }) {
		period = longestWatch
	}
	f.Fired = period == 0
	p.age(ctx, measure.LongestFired(p.usual.Operations))
	for isOverdue := false; f.Watched < longestWatch && ctx.Err() == nil; {
		round := min(period+p.meeting.patience+tickTakes, longestWatch-f.Watched)
		var single []effect.Window
		var waiting sync.WaitGroup
		waiting.Go(func() { single, _ = measure.AwaitTimers(ctx, p.single.Operations, round) })
		usual, watched := measure.AwaitTimers(ctx, p.usual.Operations, round)
		waiting.Wait()
		f.Single = append(f.Single, single...)
		f.Usual = append(f.Usual, usual...)
		f.Watched += watched
		switch {
		case p.mayCatchUp(single):
		case f.Fired && !isOverdue && p.looksInVain():
			isOverdue = true
			p.age(ctx, overdue)
		default:
			return ctx.Err()
		}
	}
	return ctx.Err()
}

func (p *pair) age(ctx context.Context, by time.Duration) {
	measure.AgeRows(ctx, p.single.Operations, &p.sent.single, p.host.model, by)
	measure.AgeRows(ctx, p.usual.Operations, &p.sent.usual, p.host.model, by)
}

// looksInVain reports whether a timer has named a table of a route, and has left all rows of that route as they were.
func (p *pair) looksInVain() bool {
	var changes []effect.Change
	for _, w := range p.facts.Usual {
		changes = append(changes, w.Changes...)
	}
	return slices.ContainsFunc(p.watched, func(w watched) bool { return w.tableIn(p.meeting.steps()) != "" && !overwrites(changes, w.work) })
}

// mayCatchUp reports whether the single process is behind the usual ones, and has still worked in its last round.
// Two correct processes may only be faster.
func (p *pair) mayCatchUp(lastRound []effect.Window) bool {
	f := p.facts
	f.Effects = p.host.facts
	o := f.Judge()
	hasWorked := slices.ContainsFunc(lastRound, func(w effect.Window) bool { return len(w.Changes) > 0 })
	return hasWorked && len(o.Questions)+len(o.Findings) > 0
}
