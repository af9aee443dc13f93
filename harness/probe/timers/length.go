package timers

import (
	"cmp"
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
	f, period := &p.facts, cmp.Or(p.host.FireWithin, longestWatch)
	for _, w := range p.watched {
		period = max(period, w.FireWithin)
	}
	for f.Watched < longestWatch && ctx.Err() == nil {
		const tickTakes = 2 * time.Second
		round := min(period+p.meeting.patience+tickTakes, longestWatch-f.Watched)
		var single []effect.Window
		var waiting sync.WaitGroup
		waiting.Go(func() { single, _ = measure.AwaitTimers(ctx, p.single.Operations, round) })
		usual, watched := measure.AwaitTimers(ctx, p.usual.Operations, round)
		waiting.Wait()
		f.Single = append(f.Single, single...)
		f.Usual = append(f.Usual, usual...)
		f.Watched += watched
		if !p.mayCatchUp(single) {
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
