package search

import (
	"context"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// A scenario needs many operations, and real time. Where a request makes only one, or its claim can be aged, this file
// plays it in rounds.

// How many rounds a race has.
const (
	raceRounds    = 40
	SlowRounds    = 8   // if each one waits for a job or a start
	orderedRounds = 1   // if a short test has played the orders of two duplicates. That round has six
	mostRounds    = 150 // if nothing else can show a race
)

// roundsBudget is the time that the requests of those rounds may take in a short test.
const roundsBudget = 30 * time.Second

// afterFinding divides them into those that may still look for a worse finding.
const afterFinding = 3

// round plays the n-th round, from 0.
type round func(s explore.Scenario, n int) (schedule.Outcome, error)

// RaceInRounds sends duplicates at the same moment to all processes, and lets their steps pass.
func (x *Searcher) RaceInRounds(ctx context.Context) (schedule.Result, error) {
	rounds := raceRounds
	if len(x.Bed.Attached().Unordered()) > 0 {
		rounds = x.steplessRounds()
	} else if x.Ops.Traits().Slow {
		rounds = SlowRounds
	}
	tries, first := rounds, 0
	if x.IsShort() && x.Known.Snapshot().OrderedAll {
		rounds, first = orderedRounds, 2
	}
	return x.PlayRounds(ctx, "Duplicates arrived at the same moment.", rounds, tries, func(s explore.Scenario, n int) (schedule.Outcome, error) {
		s.Actors = slices.Repeat(s.Actors, 1+(first+n)%3)
		return PlayFreely(ctx, s)
	})
}

// steplessRounds is for a store whose steps cannot be ordered. A short test plays fewer rounds of a slow request, such as
// a log-in that hashes a password for 300 ms.
func (x *Searcher) steplessRounds() int {
	const requestsOfRound = 4 // on average
	took := x.Known.Snapshot().Serving.RequestTook
	if !x.IsShort() || took == 0 {
		return mostRounds
	}
	return min(max(int(roundsBudget/(requestsOfRound*took)), raceRounds), mostRounds)
}

// PlayRounds plays until work is doubled or lost. A round with a finding has some tries to show it again.
func (x *Searcher) PlayRounds(ctx context.Context, story string, rounds, tries int, play round) (schedule.Result, error) {
	scenario, err := x.Scenario()
	if err != nil {
		return schedule.Result{}, err
	}

	return x.judged(ctx, scenario, func(s explore.Scenario) (r schedule.Result, _ error) {
		began := time.Now()
		r = schedule.Result{Rounds: story, Preemptions: schedule.Unbounded, Consumer: x.Bed.Target.Consumes()}
		mayBeKnown := len(x.Opts.Target.Accept) > 0 // a later round may show a new harm
		for ; r.Schedules < rounds && (mayBeKnown || !result.DoublesOrLoses(r.Afterwards...)); r.Schedules++ {
			outcome, err := play(s, r.Schedules)
			if err == nil {
				err = x.confirmRound(ctx, &outcome, tries, func() (schedule.Outcome, error) { return play(s, r.Schedules) })
			}
			if err != nil {
				return r, err
			}
			x.TellFound(outcome.Violated)
			if result.MayFail(outcome.Violated...) && !result.MayFail(r.Afterwards...) && !x.FindsAll() {
				rounds = min(rounds, r.Schedules+1+max(rounds/afterFinding, SlowRounds))
			}
			r.Outcomes, r.Afterwards = schedule.CountOutcome(r.Outcomes, outcome, 1), schedule.AddViolations(r.Afterwards, outcome.Violated...)
		}
		r.Complete, r.Took = true, time.Since(began)
		return r, nil
	})
}

// confirmRound takes the violations out of an outcome that do not come again within some tries.
func (x *Searcher) confirmRound(ctx context.Context, found *schedule.Outcome, tries int, play func() (schedule.Outcome, error)) error {
	doubtful := slices.DeleteFunc(slices.Clone(found.Violated), x.Findings.Counts)
	_, err := x.Ops.ConfirmBy(ctx, operation.Finding{Violated: doubtful}, func() (bool, error) {
		for range tries {
			outcome, err := play()
			if err != nil || slices.ContainsFunc(doubtful, func(v schedule.Violation) bool { return outcome.Breaks(v.Invariant) }) {
				return true, err
			}
		}
		return false, nil
	})
	found.Violated = slices.DeleteFunc(found.Violated, func(v schedule.Violation) bool { return !x.Findings.Counts(v) })
	return err
}
