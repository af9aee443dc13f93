// Package confirm decides when the finding of a trial counts.
//
// Something else than the trial may explain a finding. For example, a rare job adds a row to mails during one crash
// point. So that point runs again: a second extra row is a failure, and otherwise the user gets a question.
package confirm

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/internal/engine/speed"
	"github.com/idemstorm/idemstorm/harness/internal/facts/result"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
)

// Finding is what a trial has shown. The zero value is a trial without one.
type Finding struct {
	// Violated are the failed checks. After a rewind, the memory of a process may explain them. So may a short sleep.
	Violated []schedule.Violation
	// Places have other changes than in the controls. A rare job may explain them.
	Places []effect.Place
	// Tentative says that the finding counts only if it comes twice.
	Tentative bool
	// ByChance says that nothing has controlled the order, so one repetition may need many trials.
	ByChance bool
	// Deferred leaves the confirmation to a search, which calls ConfirmBy only for its worst schedules.
	Deferred bool
}

// Trials are the operations whose findings are confirmed.
type Trials interface {
	Conditions() Conditions
	// VerifyRestart shows that a plain operation still does its work. noStart says that a restart would remove that work.
	VerifyRestart(context.Context) (noStart bool, _ error)
	// MayRestart reports whether a restart was seen to keep the data.
	MayRestart() bool
	// RestartNext says whether the next operation gets new processes.
	RestartNext(bool)
	// Proved is told of checks that have failed on new processes.
	Proved(ctx context.Context, checks []string)
	// LeaveOpen asks the user about a place.
	LeaveOpen(p effect.Place, why, harmlessIf string)
	// Update changes the saved facts.
	Update(func(*effect.Facts))
}

// Conditions are what the test itself does to the service. Each may explain a failed check.
type Conditions struct {
	Rewinds  bool         // the data go back, which a process may not notice
	Restarts bool         // each operation gets new processes too
	Sleeps   speed.Sleeps // are shortened
}

// Findings is what is known of the findings on one testbed.
type Findings struct {
	trials Trials

	repeating   atomic.Bool    // Confirm has asked for the trial that runs
	onNew       bool           // that trial runs on new processes, and at the real speed
	restartEach bool           // each further trial of that repetition gets new processes too
	deferred    Finding        // the latest finding that a search may confirm
	suspects    []effect.Place // have differed once
	confirmed   []effect.Place // have differed again
	proved      []string       // checks that have failed on new processes
	unproved    []string       // checks that have failed only on used processes
	awaited     string         // the violation whose trial on new processes has not ended
}

// New returns the findings of trials that have shown nothing yet.
func New(t Trials) *Findings { return &Findings{trials: t} }

// Confirm reports whether a trial must run again before its finding counts. The caller then repeats the trial, and
// passes on what that shows. A finding that does not come again leaves a question.
func (c *Findings) Confirm(ctx context.Context, f Finding) (again bool, err error) {
	if f.Deferred {
		c.Defer(f)
		return false, nil
	}
	again = c.differsFirst(f)
	if !again {
		again, err = c.needsNewProcesses(ctx, f)
	} else if slices.ContainsFunc(f.Violated, func(v schedule.Violation) bool { return c.NeedsNewProcesses(v.Invariant) }) {
		c.UseNewProcesses() // one repetition then serves both reasons
		c.trials.RestartNext(true)
	}
	again = err == nil && (again || f.Tentative && !c.Confirming())
	c.repeating.Store(again)
	return again, err
}

// ConfirmBy is Confirm for a trial that is over, and whose facts are saved. reproduces repeats the trial, and reports
// whether the finding has come again.
func (c *Findings) ConfirmBy(ctx context.Context, f Finding, reproduces func() (bool, error)) (counts bool, _ error) {
	for { // each repetition ends one of the three reasons for it
		again, err := c.Confirm(ctx, f)
		if err != nil || !again {
			return err == nil, err
		}
		came, err := reproduces()
		if came && err == nil {
			continue
		}
		if len(f.Places) > 0 {
			c.trials.Update(func(saved *effect.Facts) { saved.Unconfirmed = schedule.AddNew(saved.Unconfirmed, f.Places...) })
		}
		_, ending := c.Confirm(ctx, Finding{})
		return false, cmp.Or(err, ending)
	}
}

// Defer replaces the finding that a search may confirm later.
func (c *Findings) Defer(f Finding) { c.deferred = f }

// Deferred returns that finding.
func (c *Findings) Deferred() Finding { return c.deferred }

// HasConfirmedPlace reports whether some place has differed twice.
func (c *Findings) HasConfirmedPlace() bool { return len(c.confirmed) > 0 }

// Confirming reports whether the trial that runs is one that Confirm has asked for.
func (c *Findings) Confirming() bool { return c.repeating.Load() }

// Suspects are the places whose difference the trial that runs is to confirm.
func (c *Findings) Suspects() []effect.Place { return c.suspects }

// Withdraw forgets the differences of the last trial, because its probe has found their cause in the test.
func (c *Findings) Withdraw() { c.suspects = nil }

// differsFirst reports whether places differ, and none of them has before.
func (c *Findings) differsFirst(f Finding) bool {
	suspects := c.suspects
	if len(suspects)+len(f.Places) == 0 {
		return false
	}
	c.suspects = nil
	for _, p := range f.Places {
		if slices.Contains(suspects, p) || slices.Contains(c.confirmed, p) {
			c.confirmed = schedule.AddNew(c.confirmed, p)
			return false
		}
	}
	shownByEvidence := len(f.Places) == 0 && result.DoublesOrLoses(f.Violated...)
	if len(suspects) > 0 && !shownByEvidence {
		c.trials.LeaveOpen(suspects[0], suspects[0].String()+" was wrong once, but not when the same was tried again.",
			"the service may change it in different ways")
	}
	c.suspects = f.Places
	return len(f.Places) > 0
}
