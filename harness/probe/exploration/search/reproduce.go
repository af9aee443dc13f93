package search

import (
	"context"
	"errors"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// This file plays the finding of a search again, when the runner asks for that.

// confirmPlaces implements explore.Scenario.Confirm, for what differs in the last schedule from the controls or from
// the serial orders.
func (x *Searcher) confirmPlaces(ctx context.Context, reproduces func() bool) bool {
	compared := x.compared
	oddEnd := func() (string, bool) { return "", false }
	if x.subject != nil {
		oddEnd = x.subject.OddEnd
	}
	harm, isOdd := oddEnd()
	found := operation.Finding{Places: x.Findings.Deferred().Places, Tentative: isOdd}
	counts, _ := x.Ops.ConfirmBy(ctx, found, func() (bool, error) { // such a finding gives no error
		// Only a replay that ends well speaks against a difference from the serial orders.
		came := reproduces()
		_, staysOdd := oddEnd()
		return came || isOdd && staysOdd, nil
	})
	if isOdd && !counts {
		x.subject.Withdraw(harm)
	}
	x.compared = compared
	return counts
}

// confirmAtOnce confirms and shows a counterexample after which its search goes on. It reports whether that search may
// end early. confirmSearch takes up what has failed here.
func (x *Searcher) confirmAtOnce(ctx context.Context, s explore.Scenario, found *schedule.Schedule) bool {
	compared, stuck := x.compared, x.Stuck.Load()
	counts, _ := x.Ops.ConfirmBy(ctx, operation.Finding{Violated: found.Outcome.Violated}, func() (bool, error) {
		return x.failsAgain(ctx, s, found)
	})
	x.compared = compared
	x.Stuck.Store(stuck)
	if counts {
		x.confirmed = found
		x.TellFound(found.Outcome.Violated)
	}
	return counts && !x.FindsAll()
}

// confirmSearch ends a search. It takes back a finding that does not come again, and keeps those that have.
func (x *Searcher) confirmSearch(ctx context.Context, s explore.Scenario, r *schedule.Result) error {
	isDoubtful := func(v schedule.Violation) bool { return !x.Findings.Counts(v) }
	if r.Schedule == nil && x.IsShort() && x.DidAllWork {
		return nil
	}
	if r.Schedule == nil && ctx.Err() == nil { // otherwise the result says that it was cut short
		return x.Verifier.Verify(ctx)
	}
	if r.Schedule == nil || !slices.ContainsFunc(r.Schedule.Outcome.Violated, isDoubtful) {
		return nil
	}
	found := operation.Finding{Violated: slices.Clone(r.Schedule.Outcome.Violated)}
	for _, c := range r.Outcomes {
		found.Violated = append(found.Violated, c.Outcome.Violated...)
	}
	counts, err := x.Ops.ConfirmBy(ctx, found, func() (bool, error) { return x.failsAgain(ctx, s, r.Schedule) })
	if counts {
		return err
	}
	r.Violating, r.Schedule = 0, x.confirmed
	for i := range r.Outcomes {
		c := &r.Outcomes[i]
		c.Outcome.Violated = slices.DeleteFunc(slices.Clone(c.Outcome.Violated), isDoubtful)
		if r.Schedule == nil {
			c.Outcome.Violated = nil
		}
		if len(c.Outcome.Violated) > 0 {
			r.Violating += c.Count
		}
	}
	if r.Schedule == nil {
		r.First = 0
	}
	return err
}

func (x *Searcher) failsAgain(ctx context.Context, s explore.Scenario, found *schedule.Schedule) (bool, error) {
	if x.lacksTwin(s) {
		return false, nil
	}
	if found.Outcome.Breaks("recovers") { // its key needs the whole time again
		x.Stuck.Store(false)
	}
	same := func(o schedule.Outcome) bool {
		return slices.ContainsFunc(found.Outcome.Violated, func(v schedule.Violation) bool {
			return o.Breaks(v.Invariant) && !x.Findings.Counts(v)
		})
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

// lacksTwin reports whether a scenario needs the second process of a worker, which a replay has retired.
func (x *Searcher) lacksTwin(s explore.Scenario) bool {
	return x.Findings.HasRetiredTwin(explore.NeedsTwoOf(x.Stage, s))
}
