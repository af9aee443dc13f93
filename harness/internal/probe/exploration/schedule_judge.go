package exploration

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/engine/operation"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/judge/invariant"
)

// playedSchedule is a schedule of duplicates whose requests have their answers.
type playedSchedule struct {
	x       *Exploration
	c       explore.Case
	plays   []explore.Play
	beside  explore.SideEffects
	crashes []verdict.Crash
	erases  bool // a command has erased its user
	stuck   bool // an earlier key got no final answer, so this key was not given its whole time

	outcome schedule.Outcome // judge sets it
}

// judge is the operation.Judge of a schedule. The search confirms its finding, in confirmPlaces.
func (s *playedSchedule) judge(ctx context.Context, ended operation.Result) (found operation.Finding, _ error) {
	x := s.x
	x.noteInProgress(s.plays)
	facts, outcome, err := x.readEvidence(ctx, s.c, s.plays, s.beside)
	s.outcome = outcome
	if err != nil {
		return found, err
	}
	if s.stuck {
		facts.Recovery = 0
	}
	x.noteLockedOut(&facts)
	all := slices.Concat(s.beside.Plays, s.plays)
	if x.doubtsAgeing(ctx, facts, all, s.outcome.Executions) {
		return found, operation.ErrRepeat
	}
	facts.Crashes = s.crashes
	switch {
	case s.erases:
		x.judge.Note(invariant.Judgement{NotChecked: []string{"changes in tables that no evidence query reads, because the user is erased"}})
	case x.needsChanges(facts):
		found.Places = x.addChanges(ctx, ended, &facts, all, &s.outcome)
	case x.ops.Traits().DeclaresWork || x.stage.HasBackground():
		found.Places = x.guessedCalls(s.c, facts)
	}
	s.outcome.Violated = x.judgeSchedule(facts)
	if s.outcome.Breaks("recovers") && !x.findings.Confirming() {
		x.stuck.Store(true)
	}
	found.Violated, found.Deferred = s.outcome.Violated, true
	return found, nil
}
