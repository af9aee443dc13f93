package stages

import (
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/judge/invariant"
)

// This file decides which results need a second turn, and what follows from the two. It starts nothing.

// needsRepeat says whether a busy machine has disturbed a stage, or other stages can explain its result: by what they
// have left, by their load, or by a port or a file that they share. What the final results of other stages show needs no confirmation.
func needsRepeat(t *turn, finals []*turn) bool {
	switch {
	case t.Outside && t.beside, t.failsWithShortSleeps():
		return true
	case t.exit == verdict.ExitInconclusive && !t.OutOfTime && slices.ContainsFunc(t.judged().Questions, isDisturbance):
		return !slices.ContainsFunc(finals, (*turn).rulesOutPass)
	case !t.Reused && !t.beside:
		return false
	case t.exit == verdict.ExitViolated:
		return !t.IsSure() && slices.ContainsFunc(t.violated(), func(check string) bool { return !anyFails(finals, check) })
	case t.exit != verdict.ExitInconclusive, t.OutOfTime, t.Fits:
		return false
	case t.Reused:
		return slices.ContainsFunc(t.mayEnd(), func(q verdict.Question) bool { return !anyAsks(finals, q) })
	}
	return !slices.ContainsFunc(finals, (*turn).rulesOutPass) && !t.onlyAsks() && len(t.mayEnd()) > 0
}

// confirm is the result of a stage that has run a second time, alone.
func confirm(first, again *turn) *turn {
	switch {
	case again.exit == verdict.ExitViolated:
		return again
	case !first.failsScenario():
	case first.failsWithShortSleeps():
		again.doubt(verdict.Question{Kind: verdict.Unconfirmed, Text: first.Known.Waits.Sleeps.Unconfirmed("it")})
	case first.isLeftover() && again.exit == verdict.ExitHeld:
		again.NotChecked = append(again.NotChecked, fmt.Sprintf("why %s failed %s after the faults of other stages. It passed on a new testbed",
			again.Name, strings.Join(first.violated(), ", ")))
	default: // the fault may be rare
		again.doubt(unconfirmed(first, "but not by itself. If their services share a file or a port, add --parallel 1; otherwise the fault is rare"))
	}
	for _, q := range first.judged().Questions {
		if seenOnce(q) && !first.Outside && !slices.ContainsFunc(again.judged().Questions, q.Same) {
			again.doubt(q)
		}
	}
	return again
}

// withoutRepeat is the result of a stage whose second turn could not begin.
func withoutRepeat(first *turn) *turn {
	if first.failsScenario() && first.Reused || first.failsWithShortSleeps() {
		first.doubt(unconfirmed(first, "and no time was left for a new testbed"))
		first.DropLoad()
	}
	return first
}

func unconfirmed(t *turn, why string) verdict.Question {
	text := fmt.Sprintf("it failed %s after or beside other stages, %s", strings.Join(t.violated(), ", "), why)
	return verdict.Question{Kind: verdict.Unconfirmed, Owner: strings.Join(t.violated(), ", "), Text: text}
}

// doubt makes a turn inconclusive.
func (t *turn) doubt(q verdict.Question) {
	t.exit, t.endsTest = verdict.ExitInconclusive, false
	t.Ask(q)
}

func anyFails(turns []*turn, check string) bool {
	return slices.ContainsFunc(turns, func(t *turn) bool { return slices.Contains(t.violated(), check) })
}

func anyAsks(turns []*turn, q verdict.Question) bool {
	return slices.ContainsFunc(turns, func(t *turn) bool { return slices.ContainsFunc(t.judged().Questions, q.Same) })
}

func (t *turn) failsScenario() bool { return t.exit == verdict.ExitViolated && t.IsOfLoad() }

// failsWithShortSleeps reports whether a scenario needs its second turn at the real speed.
func (t *turn) failsWithShortSleeps() bool { return t.failsScenario() && len(t.Known.Waits.Sleeps) > 0 }

// isLeftover reports whether connections that earlier faults have broken explain all violations of a scenario. They
// explain an error, and nothing worse.
func (t *turn) isLeftover() bool {
	return t.AfterFaults && !slices.ContainsFunc(t.violated(), func(check string) bool { return !invariant.Minor(check) })
}

// rulesOutPass reports whether the test cannot pass with a final result, whatever the repetition of another stage shows.
func (t *turn) rulesOutPass() bool {
	return t.exit == verdict.ExitViolated && t.IsSure() || t.exit == verdict.ExitInconclusive && !t.onlyAsks()
}

// onlyAsks reports whether a stage is inconclusive only until the target file declares some places.
func (t *turn) onlyAsks() bool {
	return !slices.ContainsFunc(t.judged().Questions, func(q verdict.Question) bool { return !slices.ContainsFunc(q.Fixes, verdict.Fix.Declares) })
}

// seenOnce reports whether a question is about a change that may be a second execution. A run without that change does
// not answer it.
func seenOnce(q verdict.Question) bool { return q.Kind == verdict.AmbiguousPlace }

func isDisturbance(q verdict.Question) bool { return q.Kind == verdict.Disturbed }

// mayEnd lists the questions that a second turn could end.
func (t *turn) mayEnd() []verdict.Question { return slices.DeleteFunc(t.judged().Questions, seenOnce) }
