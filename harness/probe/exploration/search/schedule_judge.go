package search

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

// playedSchedule is a schedule of duplicates whose requests have their answers.
type playedSchedule struct {
	x       *Searcher
	c       explore.Case
	plays   []explore.Play
	beside  explore.SideEffects
	crashes []verdict.Crash
	erases  bool // a command has erased its user
	stuck   bool // an earlier key got no final answer, so this key was not given its whole time

	retried []string         // the writes of the retries that have followed it
	outcome schedule.Outcome // judge sets it
}

// judge is the operation.Judge of a schedule. The search confirms its finding, in confirmPlaces.
func (s *playedSchedule) judge(ctx context.Context, ended operation.Result) (found operation.Finding, _ error) {
	x := s.x
	if w := x.Window; w != nil {
		w.Faultless = x.searching
	}
	x.noteInProgress(s.plays)
	facts, outcome, err := x.ReadEvidence(ctx, s.c, s.plays, s.beside)
	s.outcome = outcome
	if err != nil {
		return found, err
	}
	if s.stuck || x.RepeatsKnownError(s.plays, slices.ContainsFunc(slices.Concat(s.beside.Plays, s.plays), x.Succeeded)) {
		facts.Recovery = 0
	}
	x.noteLockedOut(&facts)
	all := slices.Concat(s.beside.Plays, s.plays)
	if x.DoubtsAgeing(ctx, x.Rig, facts, all, s.outcome.Executions) {
		return operation.Finding{Hasty: true}, nil
	}
	facts.Crashes = s.crashes
	switch {
	case s.erases:
		x.Judge.Note(invariant.Judgement{NotChecked: []string{"changes in tables that no evidence query reads, because the user is erased"}})
	case x.NeedsChanges(facts):
		var complete bool
		found.Places, complete = x.AddChanges(ctx, ended, &facts, all, &s.outcome)
		if complete {
			x.compared++
		}
	case x.Ops.Traits().DeclaresWork || x.Stage.HasBackground():
		found.Places = x.GuessedCalls(s.c, facts)
	}
	if facts.Changes == nil && !s.erases {
		facts.Unjudged = x.UnjudgedChanges(ended)
	}
	if len(found.Places) == 0 && x.hidesSuspect(facts.Changes) {
		return found, errBookedBack
	}
	s.outcome.Violated = x.JudgeSchedule(facts)
	s.nameRetriedWrites()
	if !x.Findings.Confirming() {
		x.NoteOpenKey(s.outcome)
	}
	found.Violated, found.Deferred = s.outcome.Violated, true
	return found, nil
}

var errBookedBack = errors.New("the replay shows nothing, since a row was booked back")

// hidesSuspect reports whether a replay has booked a row back at the place that it is to confirm. If a bank declines one
// of two payouts by chance, that replay speaks neither for the finding nor against it. changes may be nil.
func (x *Searcher) hidesSuspect(changes *effect.Window) bool {
	if changes == nil || !x.Findings.Confirming() {
		return false
	}
	return slices.ContainsFunc(x.Findings.Suspects(), func(p effect.Place) bool { return x.Observer.Model().BooksBack(*changes, p) })
}

// writesOfRetries runs the retries after a schedule. It returns nil if those of several schedules may run at once.
func (x *Searcher) writesOfRetries(retry func()) []string {
	if !x.Observer.Active() {
		retry()
		return nil
	}
	return explore.WritesOf(x.Gated[len(x.Clients)], retry)
}

// nameRetriedWrites adds those steps to doubled work. The report shows them if the schedule itself does the work once.
func (s *playedSchedule) nameRetriedWrites() {
	const mostShown = 4
	if len(s.retried) == 0 {
		return
	}
	shown := slices.Clone(s.retried[:min(len(s.retried), mostShown)])
	for i, text := range shown {
		shown[i] = fmt.Sprintf("`%.100s`", strings.ReplaceAll(text, "`", ""))
	}
	for i, v := range s.outcome.Violated {
		if v.Invariant == "at-most-once" && v.Cause == "" && !v.Repeated {
			s.outcome.Violated[i].Cause = "After the race, a retry wrote again: " + strings.Join(shown, ", then ") + "."
		}
	}
}
