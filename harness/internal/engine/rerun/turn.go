// Package rerun decides whether the result of a stage counts, how the stage runs again, and what follows from the two
// results. For example, a stage that fails on reloaded processes runs again on new processes. The package is pure.
package rerun

import (
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/engine/operation"
	"github.com/idemstorm/idemstorm/harness/internal/engine/ratelimit"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/judge/invariant"
)

// Turn is what one run of a stage has shown, and under which conditions.
type Turn struct {
	Stage     string
	Exit      int
	Failed    []string // checks
	Questions []verdict.Question
	Troubled  bool // it has met an error, has run out of operations, or has only a suspicion
	Stopped   bool // by the user or the clock
	OutOfTime bool
	Postponed bool // it lets a stage go first that is more likely to find harm
	Fits      bool // it is a check that the target file has passed

	Checks   bool // the stage is the check
	OneByOne bool // its operations do not overlap
	OfLoad   bool // it has sent a scenario, whose findings Confirm has not seen
	Sure     bool // no other stage can explain its violation
	Minor    bool // it has no finding that is worse than a wrong answer
	ByChance bool // work was doubled or lost in an order that a second run need not meet

	Reloaded    bool // its processes had seen other data
	Renewed     bool // Confirm has replaced all those processes
	Reused      bool // it rests on the controls of the check, or on a testbed that others had used
	AfterFaults bool // the faults of other stages had hit that testbed
	Beside      bool // another stage has run meanwhile
	Outside     bool // the service uses a store that all testbeds would share

	Shortcut     bool     // a process has run without the launcher of its command
	WithLauncher []string // the checks that Confirm has seen to fail without such a process

	Waits operation.Waits  // with which it began
	Limit *ratelimit.Limit // that has stopped it; nil for none
}

// Repetition says how a stage runs again.
type Repetition int

// The repetitions.
const (
	Stands         Repetition = iota // it needs none
	PastLimit                        // with restarts before the rate limit that it has met
	OnNewProcesses                   // that have seen no other data; see RulesOutShortcut
	Alone                            // on a new testbed, with its own controls, and at the real speed
	Later                            // after the stage for which it was postponed
)

// limitTries bounds the turns of a stage that a rate limit may stop.
const limitTries = 3

// Void returns the repetition that replaces a turn at once. Nothing is kept of such a turn. earlier counts those of its
// stage that a limit has made void. kept are the turns of the route that were not void.
func (t Turn) Void(earlier int, kept []Turn) Repetition {
	isNew := func(q verdict.Question) bool { return q.Kind != verdict.NoSteps && !anyAsks(kept, q) }
	isUnproved := func(check string) bool { return !t.Renewed && !t.repeatsMinor(check, kept) }
	switch {
	case t.restartHelps() && earlier+1 < limitTries:
		return PastLimit
	case t.Postponed && !t.Troubled && !t.Stopped && t.Limit == nil:
		return Later
	case t.needsLauncher(kept):
		return OnNewProcesses
	case !t.Reloaded, t.Stopped && len(t.Failed) == 0:
		return Stands
	case t.Troubled, t.Limit != nil, slices.ContainsFunc(t.Questions, isNew), slices.ContainsFunc(t.Failed, isUnproved):
		return OnNewProcesses
	}
	return Stands
}

// needsLauncher reports whether a start without the launcher may explain a failure or an error.
func (t Turn) needsLauncher(kept []Turn) bool {
	isUnproved := func(check string) bool {
		return !slices.Contains(t.WithLauncher, check) && !t.repeatsMinor(check, kept)
	}
	return t.Shortcut && (t.Troubled && !t.Fits && !t.Stopped || slices.ContainsFunc(t.Failed, isUnproved))
}

// RulesOutShortcut reports whether the new processes after this turn must start by their whole commands. Old data are the
// likelier cause of a question or an error, so processes without the launcher get a turn first.
func (t Turn) RulesOutShortcut() bool { return !t.Reloaded || len(t.Failed) > 0 }

// repeatsMinor reports whether the route has failed for good by a wrong answer of the same kind. New processes could not
// change its verdict.
func (t Turn) repeatsMinor(check string, kept []Turn) bool {
	return t.Minor && slices.ContainsFunc(kept, func(k Turn) bool {
		return k.Exit == verdict.ExitViolated && k.Sure && !k.Outside && slices.Contains(k.Failed, check)
	})
}

// restartHelps reports whether a stage may get past its limit. Operations that overlap leave no moment for a restart.
func (t Turn) restartHelps() bool {
	if t.Limit == nil || !t.Limit.InProcess || t.Exit == verdict.ExitViolated || t.Checks && t.Reloaded {
		return false
	}
	isSmaller := t.Waits.With(operation.Waits{Allowance: t.Allowance()}).Allowance != t.Waits.Allowance
	return t.Limit.Inherited || isSmaller && (t.OneByOne || t.Limit.Rewinds)
}

// Allowance is the size of the limit that a turn has met; 0 if it shows none. Load does not show where a limit is kept.
func (t Turn) Allowance() int {
	known := t.Waits.Allowance
	switch {
	case t.Limit == nil, !t.Limit.InProcess, t.OfLoad, t.Checks && t.Reloaded:
		return 0
	case known == 0, t.Limit.Served < known, t.Limit.Inherited:
		return t.Limit.Served
	}
	return known - known/3 // the known size has left too little room
}

// IsSuspect reports whether a stage must run Alone. A busy machine may have disturbed it. Or other stages can explain its
// result: by what they have left, by their load, or by a port or a file that they share. What the final results of other
// stages show needs no confirmation.
func (t Turn) IsSuspect(finals []Turn) bool {
	switch {
	case t.Outside && t.Beside, t.failsWithShortSleeps():
		return true
	case t.Exit == verdict.ExitInconclusive && !t.OutOfTime && slices.ContainsFunc(t.Questions, isDisturbance):
		return !slices.ContainsFunc(finals, Turn.rulesOutPass)
	case !t.Reused && !t.Beside:
		return false
	case t.Exit == verdict.ExitViolated:
		return !t.Sure && slices.ContainsFunc(t.Failed, func(check string) bool { return !anyFails(finals, check) })
	case t.Exit != verdict.ExitInconclusive, t.OutOfTime, t.Fits:
		return false
	case t.Reused:
		return slices.ContainsFunc(t.mayEnd(), func(q verdict.Question) bool { return !anyAsks(finals, q) })
	}
	return !slices.ContainsFunc(finals, Turn.rulesOutPass) && !t.onlyAsks() && len(t.mayEnd()) > 0
}

// endedEarly ends the question about a failure whose repetition was stopped, such as by Ctrl-C.
const endedEarly = "The test ended before it could confirm that; run it again"

// Leaves returns what a turn adds to the result of its repetition.
func (t Turn) Leaves(how Repetition, again Turn) (questions []verdict.Question, notChecked []string) {
	switch {
	case again.Exit == verdict.ExitViolated:
		return nil, nil
	case how == OnNewProcesses && t.Exit == verdict.ExitViolated && again.Stopped:
		return t.unconfirmed("once. " + endedEarly), nil
	case how == OnNewProcesses && t.Exit == verdict.ExitViolated && t.ByChance:
		return t.unconfirmed("once, and new processes have not confirmed that. The fault may be rare, or the service may keep data in its memory"), nil
	case how != Alone:
		return nil, nil
	case !t.failsScenario():
	case t.failsWithShortSleeps():
		questions = []verdict.Question{{Kind: verdict.Unconfirmed, Text: t.Waits.Sleeps.Unconfirmed("it")}}
	case again.Stopped && again.Exit != verdict.ExitHeld:
		questions = t.unconfirmed("after or beside other stages. " + endedEarly)
	case t.isLeftover() && again.Exit == verdict.ExitHeld:
		notChecked = []string{fmt.Sprintf("why %s failed %s after the faults of other stages. It passed on a new testbed",
			t.Stage, strings.Join(t.Failed, ", "))}
	default:
		questions = t.unconfirmed("after or beside other stages, but not by itself. " +
			"If their services share a file or a port, add --parallel 1; otherwise the fault is rare")
	}
	for _, q := range t.Questions {
		if seenOnce(q) && !t.Outside && !slices.ContainsFunc(again.Questions, q.Same) {
			questions = append(questions, q)
		}
	}
	return questions, notChecked
}

// Unrepeated returns what replaces the findings of a suspect turn if its stage cannot run again; nil if they stand.
func (t Turn) Unrepeated() []verdict.Question {
	if t.failsScenario() && t.Reused || t.failsWithShortSleeps() {
		return t.unconfirmed("after or beside other stages, and no time was left for a new testbed")
	}
	return nil
}

// AfterChange returns what a failure leaves if its stage has run again with another target, and has ended with an exit
// code. text says what has changed.
func AfterChange(exit int, text string) []verdict.Question {
	if exit == verdict.ExitViolated {
		return nil
	}
	return []verdict.Question{{Kind: verdict.Unconfirmed, Text: text}}
}

func (t Turn) unconfirmed(when string) []verdict.Question {
	checks := strings.Join(t.Failed, ", ")
	return []verdict.Question{{Kind: verdict.Unconfirmed, Owner: checks, Text: "it failed " + checks + " " + when}}
}

func anyFails(turns []Turn, check string) bool {
	return slices.ContainsFunc(turns, func(t Turn) bool { return slices.Contains(t.Failed, check) })
}

func anyAsks(turns []Turn, q verdict.Question) bool {
	return slices.ContainsFunc(turns, func(t Turn) bool { return slices.ContainsFunc(t.Questions, q.Same) })
}

func (t Turn) failsScenario() bool { return t.Exit == verdict.ExitViolated && t.OfLoad }

func (t Turn) failsWithShortSleeps() bool { return t.failsScenario() && len(t.Waits.Sleeps) > 0 }

// isLeftover reports whether connections that earlier faults have broken explain all violations of a scenario. They
// explain an error, and nothing worse.
func (t Turn) isLeftover() bool {
	return t.AfterFaults && !slices.ContainsFunc(t.Failed, func(check string) bool { return !invariant.Minor(check) })
}

// rulesOutPass reports whether the test cannot pass with a final result, whatever the repetition of another stage shows.
func (t Turn) rulesOutPass() bool {
	return t.Exit == verdict.ExitViolated && t.Sure || t.Exit == verdict.ExitInconclusive && !t.onlyAsks()
}

// onlyAsks reports whether a stage is inconclusive only until the target file declares some places.
func (t Turn) onlyAsks() bool {
	return !slices.ContainsFunc(t.Questions, func(q verdict.Question) bool { return !slices.ContainsFunc(q.Fixes, verdict.Fix.Declares) })
}

// seenOnce reports whether a question is about a change that may be a second execution. A run without that change does
// not answer it.
func seenOnce(q verdict.Question) bool { return q.Kind == verdict.AmbiguousPlace }

func isDisturbance(q verdict.Question) bool { return q.Kind == verdict.Disturbed }

// mayEnd lists the questions that a second turn could end.
func (t Turn) mayEnd() []verdict.Question {
	return slices.DeleteFunc(slices.Clone(t.Questions), seenOnce)
}
