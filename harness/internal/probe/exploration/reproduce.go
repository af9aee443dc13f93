package exploration

import (
	"context"
	"errors"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/engine/operation"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
)

// This file plays the finding of a search again, when the runner asks for that.

// confirmPlaces implements explore.Scenario.Confirm, for the places that differ in the last schedule.
func (x *Exploration) confirmPlaces(ctx context.Context, reproduces func() bool) bool {
	compared := x.compared
	counts, _ := x.ops.ConfirmBy(ctx, operation.Finding{Places: x.differing}, func() (bool, error) { // places give no error
		return reproduces(), nil
	})
	x.compared = compared
	return counts
}

// confirmSearch ends a search. It takes back a finding that does not come again.
func (x *Exploration) confirmSearch(ctx context.Context, s explore.Scenario, r *schedule.Result) error {
	var found operation.Finding
	for _, c := range r.Outcomes {
		found.Violated = append(found.Violated, c.Outcome.Violated...)
	}
	found.Violated = slices.DeleteFunc(found.Violated, x.ops.Counts)
	if r.Schedule == nil || len(found.Violated) == 0 {
		if ctx.Err() != nil { // the result says that it was cut short
			return nil
		}
		return x.ops.Verify(ctx)
	}
	counts, err := x.ops.ConfirmBy(ctx, found, func() (bool, error) { return x.failsAgain(ctx, s, r.Schedule) })
	if !counts {
		r.Violating, r.First, r.Schedule = 0, 0, nil
		for i := range r.Outcomes {
			r.Outcomes[i].Outcome.Violated = nil
		}
	}
	return err
}

func (x *Exploration) failsAgain(ctx context.Context, s explore.Scenario, found *schedule.Schedule) (bool, error) {
	if found.Outcome.Breaks("recovers") { // its key needs the whole time again
		x.stuck.Store(false)
	}
	same := func(o schedule.Outcome) bool {
		return slices.ContainsFunc(found.Outcome.Violated, func(v schedule.Violation) bool { return o.Breaks(v.Invariant) })
	}
	if again, err := explore.Replay(ctx, x.System(s), found); err == nil && same(again.Outcome) {
		return true, nil
	}
	// A new process may take further steps, such as to fill a cache. The first equal finding ends the search around.
	judge := s.Judge
	s.Confirm, s.Judge = nil, func(ctx context.Context, c explore.Case, plays []explore.Play) (schedule.Outcome, error) {
		outcome, err := judge(ctx, c, plays)
		if err == nil && same(outcome) {
			err = errProved
		}
		outcome.Violated = nil
		return outcome, err
	}
	reduce, _ := x.Reducible()
	around := explore.Options{Preemptions: max(1, found.Preemptions), Reduce: reduce, Symmetry: true, Classes: s.Classes()}
	if _, err := explore.Search(ctx, x.System(s), around); !errors.Is(err, errProved) {
		return false, err
	}
	return true, nil
}

var errProved = errors.New("the finding has come again")
