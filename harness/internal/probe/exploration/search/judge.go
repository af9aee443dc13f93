package search

import (
	"cmp"
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/engine/operation"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/unnamed"
)

type searchFunc func(explore.Scenario) (schedule.Result, error)

// judged adds to the result of a search what no single schedule shows.
func (x *Searcher) judged(ctx context.Context, scenario explore.Scenario, search searchFunc) (schedule.Result, error) {
	x.compared, x.confirmed = 0, nil
	x.Findings.Defer(operation.Finding{})
	scenario.Confirm = func(reproduces func() bool) bool { return x.confirmPlaces(ctx, reproduces) }
	x.Stuck.Store(x.KeysStick())
	result, err := search(scenario)
	err = cmp.Or(err, x.confirmSearch(ctx, scenario, &result))
	if x.subject != nil {
		x.subject.SaveWithdrawn(result)
	}
	result.Compared = min(x.compared, result.Schedules)
	result.Name, result.Actors, result.Opaque = scenario.Name, scenario.Names(), x.Stage.Opaque()
	if s := result.Schedule; s != nil {
		s.Name, s.Actors, s.Setup = scenario.Name, scenario.Names(), x.Opts.Setup()
		x.nameTimer(s)
	}
	// A schedule that a crash has cut short is played again, and then no outcome shows the crash.
	shown := slices.ContainsFunc(result.Outcomes, func(c schedule.OutcomeCount) bool { return c.Outcome.Breaks("stays-up") })
	if x.Facts.Crashes = nil; len(x.crashes) > 0 && !shown {
		x.Facts.Crashes = x.crashes[:1]
	}
	if err == nil {
		err = x.ReadEnd(ctx)
	}
	if len(result.Unseen) > 0 || !x.Opts.Target.Reduction { // notSeen names them
		x.FindOtherStores()
	}
	j := x.JudgeWhole()
	result.Afterwards, result.Assumed = append(result.Afterwards, j.Violated...), j.Assumed
	result.NotChecked = slices.Concat(result.NotChecked, j.NotChecked)
	unordered := slices.Concat(x.notSeen(result), x.racingTriggers(), x.findUpsertRaces(ctx))
	doubts := result.Doubts().Add(x.Judge.Doubts()).Add(verdict.Ask(verdict.AskEach(verdict.Unordered, unordered...)...))
	if doubts = doubts.Add(x.DoubtsOfWhole(j)); x.subject != nil {
		doubts, result.NotChecked = doubts.Add(x.subject.Doubts()), append(result.NotChecked, x.subject.NotChecked()...)
	}
	if result.Rounds != "" { // they claim nothing about all orders
		doubts = doubts.Without(func(q verdict.Question) bool { return q.Kind == verdict.NoSteps || q.Kind == verdict.Unordered })
	}
	result.SetDoubts(doubts)
	result.Ledger, result.Network = j.Ledger, unnamed.Network(x.Opts.Target)
	if x.OrdersMemory() { // that search is brief, and goes on past requests that wait. Its own doubts leave nothing behind
		doubts = x.Judge.Doubts().Add(x.DoubtsOfWhole(j))
	}
	x.NoteResult(result.Violating+len(result.Afterwards), doubts, err)
	if err == nil {
		x.addSourceLines(ctx, scenario, result.Schedule)
		x.addLinesOfWrites(ctx, scenario, &result)
	}
	return result, err
}
