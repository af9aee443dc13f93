package search

import (
	"context"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
)

// oneProcessTime bounds the search with all requests in one process, unless it has a budget.
const oneProcessTime = 10 * time.Second

// assumedLock is what a search in one process rests on if that has happened.
const assumedLock = "a duplicate that was silent for over 2 s waited for the other one inside their process, so it cannot go first there"

// Further sends two duplicates to one process after a search that found nothing. There they share its memory and a pool
// of connections, and may take each other's locks. It returns what breaks a rule, or else the result of the search with
// the number of further schedules.
func (x *Searcher) Further(ctx context.Context, o explore.Options, r schedule.Result) (schedule.Result, error) {
	addsHarms := o.KeepGoing && o.PastMinor // a test with accepted findings
	if !x.goesFurther(o) || o.EndsAt(r) && !addsHarms {
		return r, nil
	}
	if mayFail(r) && !o.KeepGoing && !x.FindsAll() {
		o = explore.AfterProof(o)
	}
	if !x.jobsTried { // other machines have played the schedules of the requests
		var err error
		if r, err = x.exploreJobs(ctx, o, r); err != nil || o.EndsAt(r) {
			return r, err
		}
	}
	keysStick := r.Schedule != nil && rig.IsStuck(r.Schedule.Outcome) && x.IsShort() && !x.FindsAll()
	opts := x.OneProcessOptions(checksOfAnswers(r), keysStick)
	if x.Lease.Shared { // that search can have the testbed
		if err := x.Leave(ctx); err != nil {
			return r, err
		}
	}
	found, err := exploreOneProcess(ctx, opts, o)
	isWorse := found.Exit() == verdict.ExitViolated && (r.Exit() != verdict.ExitViolated || o.EndsAt(found) || mayFail(found) && !mayFail(r))
	takenBack := found.Doubts().Without(func(q result.Question) bool { return q.Kind != result.Unconfirmed })
	r.SetDoubts(r.Doubts().Add(takenBack)) // such a finding must not lead to a pass
	switch broken := found.Schedule; {
	case addsHarms && r.Exit() == verdict.ExitViolated && found.Exit() == verdict.ExitViolated:
		r.OneProcess = found.Schedules
		violated := slices.Clone(found.Afterwards)
		for _, c := range found.Outcomes {
			violated = append(violated, c.Outcome.Violated...)
		}
		violated = slices.DeleteFunc(violated, func(v schedule.Violation) bool { return !rig.CountsInOneProcess(v) })
		r.Afterwards = schedule.AddViolations(r.Afterwards, violated...)
		return r, err
	case isWorse && (broken == nil || slices.ContainsFunc(broken.Outcome.Violated, rig.CountsInOneProcess)):
		return found, nil
	case ctx.Err() != nil:
		r.Open, r.Complete = schedule.AddNew(r.Open, "interrupted"), false
	case err != nil:
		r.Open, r.Complete = append(r.Open, x.Bed.Target.Words().Attempts+" to one process could not be explored: "+err.Error()), false
	case found.Exit() == verdict.ExitInconclusive && explore.Budget(o) > 0 && time.Now().After(o.Latest):
		r.Open, r.Complete = append(r.Open, "the time was over before all orders in one process had run"), false
	case !isWorse:
		r.OneProcess, r.Assumed = found.Schedules, schedule.AddNew(r.Assumed, found.Assumed...)
	default:
		x.NoteGap(&r, duty.Gap{Obstacle: duty.PausedAnswer, At: "(" + broken.Outcome.Violated[0].Sentence + ")"})
	}
	return r, nil
}

// mayFail reports whether a search has found more than wrong answers.
func mayFail(r schedule.Result) bool {
	return result.MayFail(r.Afterwards...) || r.Schedule != nil && result.MayFail(r.Schedule.Outcome.Violated...)
}

func (x *Searcher) goesFurther(o explore.Options) bool {
	return len(x.Opts.Together) == 0 && x.Opts.Case == rig.Cases[0].Name && o.Random == 0 && !explore.IsLikeliest(o)
}

// checksOfAnswers lists the checks that the counterexample of a search fails, and that do not count in one process.
func checksOfAnswers(r schedule.Result) (checks []string) {
	if r.Schedule == nil {
		return nil
	}
	for _, v := range r.Schedule.Outcome.Violated {
		if !rig.CountsInOneProcess(v) {
			checks = append(checks, v.Invariant)
		}
	}
	return checks
}

func exploreOneProcess(ctx context.Context, opts rig.Options, o explore.Options) (schedule.Result, error) {
	shared, clean, err := rig.OpenTemporary(ctx, opts, rig.ForDuplicates)
	if err != nil {
		return schedule.Result{}, err
	}
	defer func() { _ = clean() }() // the result does not depend on it
	found, err := New(shared).searchOneProcess(ctx, o)
	if explore.HasInnerWaits(shared.Stage) {
		found.Assumed = schedule.AddNew(found.Assumed, assumedLock)
	}
	return found, err
}

func (x *Searcher) searchOneProcess(ctx context.Context, o explore.Options) (schedule.Result, error) {
	began := time.Now()
	o.Preemptions, o.Time, o.Progress, o.Hurried = 1, oneProcessTime, nil, true
	found, err := x.Explore(ctx, o)
	left := oneProcessTime
	if explore.Budget(o) == 0 {
		left -= time.Since(began)
	}
	if err != nil || found.Exit() == verdict.ExitViolated && !o.KeepGoing || left <= 0 || !x.Stage.SharesMemory() {
		return found, err
	}
	o.Preemptions, o.Time = schedule.Unbounded, left
	deeper, err := x.Explore(ctx, o)
	if found.Exit() == verdict.ExitViolated && deeper.Exit() != verdict.ExitViolated {
		return found, err
	}
	return deeper, err
}
