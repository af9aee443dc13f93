package exploration

import (
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/explore"
	"github.com/idemstorm/idemstorm/harness/schedule"
	"github.com/idemstorm/idemstorm/harness/verdict"
)

// oneProcessTime bounds the search with all requests in one process.
const oneProcessTime = 10 * time.Second

// lockedWithin is how long a request may do nothing before it counts as waiting for a lock in the memory that it shares.
const lockedWithin = 200 * time.Millisecond

// Further explores two duplicates once more after a search that found nothing that costs money. It compares balances, and then sends both requests to one process. It
// returns what breaks a rule, or else the result of the search with the numbers of further schedules. No other search with x may follow.
func (x *Exploration) Further(ctx context.Context, o explore.Options, result schedule.Result) (schedule.Result, error) {
	opts := x.opts // comparing amounts changes them
	result, err := x.compareAmounts(ctx, o, result)
	if err != nil || result.Exit() == verdict.ExitViolated {
		return result, err
	}
	return exploreOneProcess(ctx, opts, o, result), nil
}

// exploreOneProcess explores with one server process: there requests share its memory and a pool of connections, and may take each other's locks.
func exploreOneProcess(ctx context.Context, opts ExploreOptions, o explore.Options, result schedule.Result) schedule.Result {
	if len(opts.Together) > 0 || opts.Case != Cases[0].Name || o.Random > 0 {
		return result
	}
	opts.memory, opts.Quiet = true, lockedWithin
	opts.OneProcess, opts.Requests = true, 2 // two are enough to take each other's connection
	shared, clean, err := OpenTemporaryExploration(ctx, opts)
	if err != nil {
		return result // it does not say that this was explored
	}
	began := time.Now()
	o.Preemptions, o.Time, o.Progress, o.Hurried = 1, oneProcessTime, nil, true
	found, err := shared.Explore(ctx, o)
	if left := oneProcessTime - time.Since(began); err == nil && found.Exit() != verdict.ExitViolated && left > 0 && shared.stage.SharesMemory() {
		o.Preemptions, o.Time = schedule.Unbounded, left
		found, err = shared.Explore(ctx, o)
	}
	_ = clean() // the result does not depend on it
	switch broken := found.Schedule; {
	case err != nil:
	case found.Exit() != verdict.ExitViolated:
		result.OneProcess = found.Schedules
	case broken == nil, broken.Outcome.Breaks("at-most-once"), broken.Outcome.Breaks("acked-durable"), broken.Outcome.Breaks("stays-up"):
		return found
	}
	return result
}
