// Package exploration has Exploration, which joins the packages below it for idemstorm explore. Probes use those directly:
// rig has what they share, and search, pairs and crashes each own their state.
package exploration

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/crashes"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/pairs"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/search"
)

// Exploration is a running target, each of whose SQL statements can be held until its turn.
type Exploration struct {
	rig      *rig.Rig
	searcher *search.Searcher
	pairs    *pairs.Pairs
	points   *crashes.Points
}

// OpenExploration starts the target and brings it to where its statements can be explored. The caller must Close it.
func OpenExploration(ctx context.Context, o rig.Options) (*Exploration, error) {
	x := new(Exploration)
	_, err := rig.Open(ctx, o, x.openOn)
	if err != nil {
		return nil, err
	}
	return x, nil
}

// OpenTemporaryExploration is OpenExploration by rig.OpenTemporary.
func OpenTemporaryExploration(ctx context.Context, o rig.Options) (_ *Exploration, clean func() error, _ error) {
	x := new(Exploration)
	_, clean, err := rig.OpenTemporary(ctx, o, x.openOn)
	if err != nil {
		return nil, nil, err
	}
	return x, clean, nil
}

func (x *Exploration) openOn(ctx context.Context, r *rig.Rig) error {
	x.rig, x.searcher, x.points = r, search.New(r), crashes.New(r)
	x.pairs = pairs.New(x.searcher, nil)
	if len(r.Opts.Together) > 0 {
		return x.pairs.Open(ctx)
	}
	return rig.ForDuplicates(ctx, r)
}

// Close stops everything that was started, also when ctx has ended.
func (x *Exploration) Close(ctx context.Context) error { return x.rig.Close(ctx) }

// System makes a scenario ready for explore.Search and replays.
func (x *Exploration) System(s explore.Scenario) explore.System { return x.rig.System(s) }

// Processes is the number of server processes.
func (x *Exploration) Processes() int { return x.rig.Processes() }

// Scenario is the case that the exploration was opened for.
func (x *Exploration) Scenario() (explore.Scenario, error) { return x.searcher.Scenario() }

// Explore runs the schedules of a case and judges each of them. If o asks for a reduction, only a sound one is made.
func (x *Exploration) Explore(ctx context.Context, o explore.Options) (schedule.Result, error) {
	return x.searcher.Explore(ctx, o)
}

// Further sends two duplicates to one process after a search that found nothing.
func (x *Exploration) Further(ctx context.Context, o explore.Options, result schedule.Result) (schedule.Result, error) {
	return x.searcher.Further(ctx, o, result)
}

// Play is Explore for a share of a search.
func (x *Exploration) Play(ctx context.Context, share explore.Share) (explore.Part, error) {
	return x.searcher.Play(ctx, share)
}

// Replay plays a saved schedule again, or the orders around it if it no longer fits.
func (x *Exploration) Replay(ctx context.Context, saved *schedule.Schedule) (search.ReplayResult, error) {
	return x.searcher.Replay(ctx, saved)
}

// Luck sends the requests of the case at the same moment, again and again, and lets all their steps pass.
func (x *Exploration) Luck(ctx context.Context, invariant string, attempts int) (search.Luck, error) {
	return x.searcher.Luck(ctx, invariant, attempts)
}

// SetEndpoints explores other endpoints from now on than those with which the exploration was opened. There must be as many.
func (x *Exploration) SetEndpoints(ctx context.Context, endpoints []string, keys rig.KeyUse) error {
	return x.pairs.SetEndpoints(ctx, endpoints, keys)
}

// ExplorePairs explores every pair of the target's endpoints, each also with itself. begin is called before each pair.
func (x *Exploration) ExplorePairs(ctx context.Context, o explore.Options, begin func(endpoints []string)) (schedule.Pairs, error) {
	return x.pairs.ExplorePairs(ctx, o, begin)
}

// Crash repeats one request, and each time one fault strikes at another of its steps.
func (x *Exploration) Crash(ctx context.Context, o crashes.Options) (schedule.CrashResult, error) {
	return x.points.Crash(ctx, o)
}
