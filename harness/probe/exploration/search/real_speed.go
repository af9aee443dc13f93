package search

import (
	"cmp"
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/speed"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
)

// A lock can expire during a sleep. So a search with shortened sleeps ends with one race at the real speed.

// RaceAtRealSpeed adds that race to the result of a search.
func (x *Searcher) RaceAtRealSpeed(ctx context.Context, o explore.Options, r schedule.Result) (_ schedule.Result, err error) {
	const tries = 2
	sleeps := slices.Clone(x.Ops.Waits().Sleeps)
	if x.subject != nil { // their jobs run one after the other
		sleeps = slices.DeleteFunc(sleeps, func(s speed.Sleep) bool { return !s.InRequest })
	}
	isOver := o.EndsAt(r) && !o.KeepGoing || ctx.Err() != nil
	if len(sleeps) == 0 || isOver || x.OrdersMemory() || x.Opts.Case != rig.Cases[0].Name {
		return r, nil
	}
	story := "A second attempt began while the first one slept (" + sleeps.String() + ")."
	var race schedule.Result
	x.Speed.AtRealSpeed(func() {
		if x.subject != nil {
			race, err = x.PlayRounds(ctx, story, len(sleeps), tries, func(s explore.Scenario, n int) (schedule.Outcome, error) {
				return x.playDuring(ctx, s, sleeps[n:n+1])
			})
			return
		}
		race, err = x.PlayRounds(ctx, story, 1, tries, func(s explore.Scenario, _ int) (schedule.Outcome, error) {
			first, second := s.Actors[0], s.Actors[1]
			s.Actors = append([]explore.Actor{first, first}, slices.Repeat([]explore.Actor{second}, len(sleeps))...)
			return x.playDuring(ctx, s, sleeps)
		})
	})
	for _, v := range race.Afterwards {
		if result.DoublesOrLoses(v) {
			v.Cause = cmp.Or(v.Cause, story+" A lock can expire in that time, so let the write check that the work is still open.")
		}
		r.Afterwards = schedule.AddViolations(r.Afterwards, v)
	}
	r.SetDoubts(r.Doubts().Add(race.Doubts()))
	return r, err
}

// playDuring lets each of the last actors begin shortly before one sleep ends. The others begin at once.
func (x *Searcher) playDuring(ctx context.Context, s explore.Scenario, sleeps speed.Sleeps) (schedule.Outcome, error) {
	var awaitEnd func(context.Context, speed.Sleep)
	fresh, judge, freesJobs := s.Fresh, s.Judge, x.subject == nil
	s.Fresh = func(ctx context.Context) (explore.Case, error) {
		c, err := fresh(ctx)
		awaitEnd = x.Speed.WatchSleeps()
		if freesJobs {
			x.Stage.ResumeJobs()
		}
		return c, err
	}
	s.Judge = func(ctx context.Context, c explore.Case, plays []explore.Play) (schedule.Outcome, error) {
		if freesJobs {
			x.Ops.Await(ctx, wait.Queues())
		}
		return judge(ctx, c, plays)
	}
	s.Actors = slices.Clone(s.Actors)
	late := s.Actors[len(s.Actors)-len(sleeps):]
	for i, sleep := range sleeps {
		act := late[i].Act
		late[i].Act = func(ctx context.Context, c explore.Case) explore.Play {
			awaitEnd(ctx, sleep)
			if !sleep.InRequest {
				x.handJobOver(ctx)
			}
			return act(ctx, c)
		}
	}
	return PlayFreely(ctx, s)
}

// handJobOver gives a running job to a second worker, if it may hold a lock of its own. Without one, the search has
// shown all that two workers can do.
func (x *Searcher) handJobOver(ctx context.Context) {
	all, _ := x.meetings()
	if slices.ContainsFunc(all, meeting.endsLease) && explore.JobsMayClaim(x.Stage) {
		x.Bed.Attached().Jobs.Release(ctx)
	}
}
