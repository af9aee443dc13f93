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

// watch lets time pass in rounds. In each round, all timers fire.
func (p *pair) watch(ctx context.Context) error {
	const tickTakes = 2 * time.Second
	f, period := &p.facts, time.Duration(0)
	if !p.host.KnowsTimers || slices.ContainsFunc(p.watched, func(w watched) bool { return !w.KnowsTimers }) {
		period = longestWatch
	}
	f.Fired = period == 0
	for f.Watched < longestWatch && ctx.Err() == nil {
		round := min(period+p.meeting.patience+tickTakes, longestWatch-f.Watched)
		var single []effect.Window
		var waiting sync.WaitGroup
		waiting.Go(func() { single, _ = measure.AwaitTimers(ctx, p.single.Operations, p.sent.single, p.host.model, round) })
		usual, watched := measure.AwaitTimers(ctx, p.usual.Operations, p.sent.usual, p.host.model, round)
		waiting.Wait()
		f.Single = append(f.Single, single...)
		f.Usual = append(f.Usual, usual...)
		f.Watched += watched
		if p.sent.single, p.sent.usual = (effect.Window{}), (effect.Window{}); !p.mayCatchUp(single) {
			break
		}
	}
	return ctx.Err()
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
