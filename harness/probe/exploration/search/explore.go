package search

import (
	"cmp"
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// Explore runs the schedules of a case and judges each of them. If o asks for a reduction, only a sound one is made.
func (x *Searcher) Explore(ctx context.Context, o explore.Options) (schedule.Result, error) {
	scenario, err := x.Scenario()
	if err != nil {
		return schedule.Result{}, err
	}
	ofRequests, needless := o, ""
	if all, _ := x.meetings(); len(all) > 0 && !explore.IsLikeliest(o) {
		ofRequests.Time = cmp.Or(o.Time, searchTime) * 2 / 3
	}
	if x.FailsInControls() && !o.KeepGoing { // further schedules would only delay that finding
		ofRequests.Time, ofRequests.Latest = x.Ops.Traits().WorkWithin, time.Time{}
		ofRequests = explore.WithBudget(ofRequests, 0)
		needless = explore.StoppedAt(ofRequests.Time)
	}
	r, err := x.Search(ctx, scenario, ofRequests)
	if r.Exit() == verdict.ExitViolated {
		r.SetDoubts(r.Doubts().Without(func(q result.Question) bool { return q.Text == needless }))
	}
	if r.Consumer = x.Bed.Target.Consumes(); err != nil {
		return r, err
	}
	x.addLinesOfRetry(ctx, &r)
	if explore.IsLikeliest(o) {
		return r, nil
	}
	r, err = x.exploreJobs(ctx, o, r)
	if err != nil {
		return r, err
	}
	return x.RaceAtRealSpeed(ctx, o, r)
}

// Play is Explore for a share of a search.
func (x *Searcher) Play(ctx context.Context, share explore.Share) (part explore.Part, err error) {
	allowed, _ := x.Reducible()
	share.Reduce = share.Reduce && allowed
	scenario, err := x.Scenario()
	if err != nil {
		return part, err
	}
	part.Result, err = x.judged(ctx, scenario, func(s explore.Scenario) (schedule.Result, error) {
		part, err = explore.PlayShare(ctx, x.System(s), share, s.Classes())
		return part.Result, err
	})
	return part, err
}

// NoteOrdered takes the result of the whole search among duplicates.
func (x *Searcher) NoteOrdered(r schedule.Result) {
	x.Learn(calibration.Calibration{OrderedAll: r.Exit() == verdict.ExitHeld && x.ReachesAll()})
}
