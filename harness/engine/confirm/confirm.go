// Package confirm decides when the finding of a trial counts.
//
// Something else than the trial may explain a finding. For example, a rare job adds a row to mails during one crash
// point. So that point runs again: a second extra row is a failure, and otherwise the user gets a question.
package confirm

import (
	"context"
	"slices"
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// Finding is what a trial has shown. The zero value is a trial without one.
type Finding struct {
	// Violated are the failed checks. A shortcut may explain them.
	Violated []schedule.Violation
	// Places have other changes than in the controls. A rare job may explain them.
	Places []effect.Place
	// Tentative says that the finding counts only if it comes twice.
	Tentative bool
	// Hasty says that the trial has cut a wait short, or sent a retry too early, and so shows nothing. Its probe has
	// given that shortcut up.
	Hasty bool
	// Deferred leaves the confirmation to a search, which calls ConfirmBy only for its worst schedules.
	Deferred bool
}

// Trials are the operations whose findings are confirmed.
type Trials interface {
	Shortcuts() Shortcuts
	// UseLaunchers says whether the next starts run their whole commands.
	UseLaunchers(ctx context.Context, whole bool)
	// KeepLaunchers lets all later starts of the test do so.
	KeepLaunchers(context.Context)
	// RetireTwins ends the guessed processes of the workers.
	RetireTwins()
	// LeaveOpen asks the user about a place.
	LeaveOpen(p effect.Place, why, harmlessIf string)
	// Update changes the saved facts.
	Update(func(*effect.Facts))
}

// Findings is what is known of the findings on one testbed.
type Findings struct {
	trials Trials

	repeating atomic.Bool          // Confirm has asked for the trial that runs
	replay    atomic.Int32         // the Replay of that trial
	deferred  Finding              // the latest finding that a search may confirm
	suspects  []effect.Place       // have differed once
	confirmed []effect.Place       // have differed again
	proved    []string             // checks that have failed in a replay
	unproved  []schedule.Violation // were seen only beside shortcuts
	awaited   schedule.Outcome     // has those whose replay has not ended
	ofTwins   []schedule.Violation // of the unproved ones, those that were seen before the twins were retired
	twinned   []string             // the workers whose twins were retired
}

// New returns the findings of trials that have shown nothing yet.
func New(t Trials) *Findings { return &Findings{trials: t} }

// Confirm reports whether a trial must run again before its finding counts. The caller then repeats the trial, and
// passes on what that shows. A finding that does not come again leaves a question.
func (c *Findings) Confirm(ctx context.Context, f Finding) (again bool) {
	if f.Hasty {
		return true
	}
	if f.Deferred {
		c.Defer(f)
		return false
	}
	if c.trials.Shortcuts().Any() || c.MayRestOnTwins(f.Violated...) || c.Replay() != NoReplay || len(c.unproved) > 0 {
		next, differs := c.nextReplay(ctx, f)
		c.setReplay(ctx, next)
		again = differs || next != NoReplay
	} else {
		again = c.differsFirst(f)
	}
	again = again || f.Tentative && !c.Confirming()
	c.repeating.Store(again)
	return again
}

// ConfirmBy is Confirm for a trial that is over, and whose facts are saved. reproduces repeats the trial, and reports
// whether the finding has come again.
func (c *Findings) ConfirmBy(ctx context.Context, f Finding, reproduces func() (bool, error)) (counts bool, _ error) {
	for c.Confirm(ctx, f) { // each repetition ends one of the reasons for it
		came, err := reproduces()
		if came && err == nil {
			continue
		}
		if len(f.Places) > 0 {
			c.trials.Update(func(saved *effect.Facts) { saved.Unconfirmed = schedule.AddNew(saved.Unconfirmed, f.Places...) })
		}
		c.Confirm(ctx, Finding{})
		return false, err
	}
	return true, nil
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
