package pairs

import (
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/search"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// rivalRounds is how often two requests meet whose steps cannot be ordered.
const rivalRounds = 30

// meet explores the prepared requests.
func (x *Pairs) meet(ctx context.Context, o explore.Options) (schedule.Result, error) {
	return testbed.PastFirstExpiry(x.Bed.Logins, x.combination.forgetOrders, func() (schedule.Result, error) { return x.meetOnce(ctx, o) })
}

// meetOnce adds rounds for a store inside the service, whose races no order of the other steps shows.
func (x *Pairs) meetOnce(ctx context.Context, o explore.Options) (schedule.Result, error) {
	if len(x.NoSteps()) > 0 {
		return x.meetInRounds(ctx)
	}
	r, err := x.Search(ctx, x.combination.Scenario(), o)
	if err == nil {
		r, err = x.RaceAtRealSpeed(ctx, o, r)
	}
	if err != nil || ctx.Err() != nil || o.EndsAt(r) && !o.KeepGoing || len(x.Bed.Attached().Unordered()) == 0 {
		return r, err
	}
	rounds, err := x.meetInRounds(ctx)
	if r.Violating == 0 {
		r.Rounds = rounds.Rounds
	}
	return r.WithJobs(rounds), err
}

// meetInRounds begins again with a longer wait if identical runs end differently. No step shows the end of a job in
// such a store, and one that keeps up with single requests may lag behind two.
func (x *Pairs) meetInRounds(ctx context.Context) (schedule.Result, error) {
	r, err := x.playRounds(ctx)
	for _, lag := range []time.Duration{service.Promptly, wait.Tick} {
		_, _, varies := x.combination.orders.FindVaryingRuns()
		if err != nil || !varies || x.Ops.Traits().Timing.Lag >= lag {
			continue
		}
		x.Ops.Adopt(wait.Timing{Lag: lag})
		x.combination.forgetOrders()
		r, err = x.playRounds(ctx)
	}
	return r, err
}

// playRounds sends the requests at the same moment. Both go to one process, since most such services run alone.
func (x *Pairs) playRounds(ctx context.Context) (schedule.Result, error) {
	rounds := rivalRounds
	if traits := x.Ops.Traits(); traits.Slow || traits.Timing.Lag >= wait.Tick {
		rounds = search.SlowRounds
	}
	defer func(was bool) { x.Opts.OneProcess = was }(x.Opts.OneProcess)
	x.Opts.OneProcess = true
	x.combination.moreLooks = 2 * rounds
	defer func() { x.combination.late = lateWork{} }()
	if err := x.combination.expectLateWork(ctx); err != nil {
		return schedule.Result{}, err
	}
	play := func(s explore.Scenario, _ int) (schedule.Outcome, error) { return search.PlayFreely(ctx, s) }
	r, err := x.PlayRounds(ctx, "Two different requests arrived at one process at the same moment.", rounds, 4*rounds, play)
	r.NotChecked = append(r.NotChecked, "two different requests in each order of their statements, or in two processes")
	return r, err
}
