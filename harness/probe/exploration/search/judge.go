package search

import (
	"cmp"
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/testbed/unnamed"
)

type searchFunc func(explore.Scenario) (schedule.Result, error)

// judged adds to the result of a search what no single schedule shows.
func (x *Searcher) judged(ctx context.Context, scenario explore.Scenario, search searchFunc) (schedule.Result, error) {
	x.compared, x.confirmed = 0, nil
	x.Findings.Defer(operation.Finding{})
	scenario.Confirm = func(reproduces func() bool) bool { return x.confirmPlaces(ctx, reproduces) }
	x.Stuck.Store(x.KeysStick())
	r, err := search(scenario)
	err = cmp.Or(err, x.confirmSearch(ctx, scenario, &r))
	if x.subject != nil {
		x.subject.SaveWithdrawn(r)
	}
	r.Compared = min(x.compared, r.Schedules)
	r.Name, r.Actors, r.Opaque = scenario.Name, scenario.Names(), x.Stage.Opaque()
	if s := r.Schedule; s != nil {
		s.Name, s.Actors, s.Setup = scenario.Name, scenario.Names(), x.Opts.Setup()
		x.nameTimer(s)
	}
	// A schedule that a crash has cut short is played again, and then no outcome shows the crash.
	shown := slices.ContainsFunc(r.Outcomes, func(c schedule.OutcomeCount) bool { return c.Outcome.Breaks("stays-up") })
	if x.Facts.Crashes = nil; len(x.crashes) > 0 && !shown {
		x.Facts.Crashes = x.crashes[:1]
	}
	if err == nil {
		err = x.ReadEnd(ctx)
	}
	if len(r.Unseen) > 0 || !x.Opts.Target.Reduction { // notSeen names them
		x.FindOtherStores()
	}
	j := x.JudgeWhole()
	r.Afterwards, r.Assumed = append(r.Afterwards, j.Violated...), j.Assumed
	r.NotChecked = slices.Concat(r.NotChecked, j.NotChecked)
	unordered := slices.Concat(x.notSeen(r), x.racingTriggers(), x.findUpsertRaces(ctx))
	doubts := r.Doubts().Add(x.Judge.Doubts()).Add(verdict.Ask(result.AskEach(result.Unordered, unordered...)...))
	if doubts = doubts.Add(x.DoubtsOfWhole(j)); x.subject != nil {
		doubts, r.NotChecked = doubts.Add(x.subject.Doubts()), append(r.NotChecked, x.subject.NotChecked()...)
	}
	if r.Rounds != "" { // they claim nothing about all orders
		doubts = doubts.Without(func(q result.Question) bool { return q.Kind == result.NoSteps || q.Kind == result.Unordered })
	}
	r.SetDoubts(doubts)
	r.Ledger, r.Network = j.Ledger, unnamed.Network(x.Opts.Target)
	if x.OrdersMemory() { // that search is brief, and goes on past requests that wait. Its own doubts leave nothing behind
		doubts = x.Judge.Doubts().Add(x.DoubtsOfWhole(j))
	}
	x.NoteResult(r.Violating+len(r.Afterwards), doubts, err)
	if err == nil {
		x.addSourceLines(ctx, scenario, r.Schedule)
		x.addLinesOfWrites(ctx, scenario, &r)
	}
	return r, err
}
