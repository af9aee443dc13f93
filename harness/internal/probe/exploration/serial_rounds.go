package exploration

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
)

// rivalRounds is how often two requests meet whose steps cannot be ordered.
const rivalRounds = 30

// meet explores the prepared requests. If a store is inside the service, no order of the other steps shows its races.
func (x *Exploration) meet(ctx context.Context, o explore.Options) (schedule.Result, error) {
	if len(x.noSteps()) > 0 {
		return x.meetInRounds(ctx)
	}
	r, err := x.search(ctx, x.combination.scenario(), o)
	if err == nil {
		r, err = x.raceAtRealSpeed(ctx, o, r)
	}
	if err != nil || ctx.Err() != nil || o.EndsAt(r) && !o.KeepGoing || len(x.bed.Attached().Unordered()) == 0 {
		return r, err
	}
	rounds, err := x.meetInRounds(ctx)
	if r.Violating == 0 {
		r.Rounds = rounds.Rounds
	}
	return r.WithJobs(rounds), err
}

// meetInRounds sends them at the same moment. Both go to one process, since most such services run alone.
func (x *Exploration) meetInRounds(ctx context.Context) (schedule.Result, error) {
	rounds := rivalRounds
	if x.ops.Traits().Slow {
		rounds = slowRounds
	}
	defer func(was bool) { x.opts.OneProcess = was }(x.opts.OneProcess)
	x.opts.OneProcess = true
	x.combination.moreLooks = 2 * rounds
	play := func(s explore.Scenario, _ int) (schedule.Outcome, error) { return playFreely(ctx, s) }
	r, err := x.playRounds(ctx, "Two different requests arrived at one process at the same moment.", rounds, 4*rounds, play)
	r.NotChecked = append(r.NotChecked, "two different requests in each order of their statements, or in two processes")
	return r, err
}
