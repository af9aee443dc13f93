package operation

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/internal/facts/result"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/sandbox/shortcut"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/testbed"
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
}

// confirmation is what is known of the findings so far.
type confirmation struct {
	repeating atomic.Bool    // Confirm has asked for the trial that runs
	onNew     bool           // that trial runs on new processes, and at the real speed
	suspects  []effect.Place // have differed once
	confirmed []effect.Place // have differed again
	proved    []string       // checks that have failed on new processes
	unproved  []string       // checks that have failed only on used ones
	awaited   string         // the violation whose trial on new processes has not ended
}

// Confirm reports whether a trial must run again before its finding counts. The caller then repeats the trial, and
// passes on what that shows. A finding that does not come again leaves a question.
func (r *Runner) Confirm(ctx context.Context, f Finding) (again bool, err error) {
	again = r.differsFirst(f)
	if !again {
		again, err = r.needsNewProcesses(ctx, f)
	} else if slices.ContainsFunc(f.Violated, func(v schedule.Violation) bool { return r.NeedsNewProcesses(v.Invariant) }) {
		r.UseNewProcesses() // one repetition then serves both reasons
		r.restartNext = true
	}
	again = err == nil && (again || f.Tentative && !r.Confirming())
	r.repeating.Store(again)
	return again, err
}

// ConfirmBy is Confirm for a trial that is over, and whose facts are saved. reproduces repeats the trial, and reports
// whether the finding has come again.
func (r *Runner) ConfirmBy(ctx context.Context, f Finding, reproduces func() (bool, error)) (counts bool, _ error) {
	for { // each repetition ends one of the three reasons for it
		again, err := r.Confirm(ctx, f)
		if err != nil || !again {
			return err == nil, err
		}
		came, err := reproduces()
		if came && err == nil {
			continue
		}
		if len(f.Places) > 0 {
			r.observer.Update(func(saved *effect.Facts) { saved.Unconfirmed = schedule.AddNew(saved.Unconfirmed, f.Places...) })
		}
		_, ending := r.Confirm(ctx, Finding{})
		return false, cmp.Or(err, ending)
	}
}

// Confirming reports whether the trial that runs is one that Confirm has asked for.
func (r *Runner) Confirming() bool { return r.repeating.Load() }

// Withdraw forgets the differences of the last trial, because its probe has found their cause in the test.
func (r *Runner) Withdraw() { r.suspects = nil }

// differsFirst reports whether places differ, and none of them has before.
func (r *Runner) differsFirst(f Finding) bool {
	suspects := r.suspects
	if len(suspects)+len(f.Places) == 0 {
		return false
	}
	r.suspects = nil
	for _, p := range f.Places {
		if slices.Contains(suspects, p) || slices.Contains(r.confirmed, p) {
			r.confirmed = schedule.AddNew(r.confirmed, p)
			return false
		}
	}
	shownByEvidence := len(f.Places) == 0 && result.DoublesOrLoses(f.Violated...)
	if len(suspects) > 0 && !shownByEvidence {
		r.observer.LeaveOpen(suspects[0], suspects[0].String()+" was wrong once, but not when the same was tried again.",
			"the service may change it in different ways")
	}
	r.suspects = f.Places
	return len(f.Places) > 0
}

// needsNewProcesses reports whether checks have failed only on processes that remember earlier operations, or whose
// sleeps are short. If so, the next trial gets new ones after its rewind, and the real speed.
func (r *Runner) needsNewProcesses(ctx context.Context, f Finding) (bool, error) {
	if !r.way().Rewinds && !r.shortens() {
		return false, nil
	}
	onNew := r.onNew || r.way().Restarts && !r.shortens()
	r.onNew, r.restartEach = false, false
	if ctx.Err() == nil {
		r.awaited = ""
	}
	var checks []string
	for _, v := range f.Violated {
		if !r.Counts(v) {
			checks = schedule.AddNew(checks, v.Invariant)
			r.awaited = cmp.Or(r.awaited, v.Sentence)
		}
	}
	if len(checks) == 0 {
		return false, nil
	}
	r.unproved = schedule.AddNew(r.unproved, checks...)
	err := r.VerifyRestart(ctx)
	noStart := errors.Is(r.startWipes, target.ErrMisfit) && errors.Is(err, r.startWipes) // and Verify has shown no memory
	if err != nil && !noStart {
		return false, err
	}
	if onNew || noStart && !r.shortens() {
		r.awaited = ""
		if !testbed.SkipsLauncher(r.bed) {
			shortcut.In(ctx).Confirm(checks...)
		}
		r.proved = append(r.proved, checks...)
		r.unproved = slices.DeleteFunc(r.unproved, func(check string) bool { return slices.Contains(checks, check) })
		return false, nil
	}
	r.onNew, r.restartNext, r.restartEach = true, !noStart, !noStart && !f.ByChance
	return true, nil
}

// NeedsNewProcesses reports whether the open trial would have to run again on new processes, if it failed a check.
func (r *Runner) NeedsNewProcesses(check string) bool {
	mayRestart := r.startChecked && r.startWipes == nil
	return mayRestart && !r.onNew && !r.way().Restarts && !r.Counts(schedule.Violation{Invariant: check})
}

// UseNewProcesses gives them to the next trial, so that its finding counts at once. That pays before a long wait.
func (r *Runner) UseNewProcesses() { r.onNew, r.restartEach = true, true }

// Counts reports whether a violation needs no further trial on new processes.
func (r *Runner) Counts(v schedule.Violation) bool {
	return !r.way().Rewinds && !r.shortens() || slices.Contains(r.proved, v.Invariant)
}

// ConfirmsOnNewProcesses reports whether Confirm does so for each finding.
func (r *Runner) ConfirmsOnNewProcesses() bool { return r.way().Rewinds }

// TakeAsProved takes checks whose failure another runner of the same stage has confirmed.
func (r *Runner) TakeAsProved(checks []string) { r.proved = schedule.AddNew(r.proved, checks...) }

// Unproved lists the checks whose failure has not come again.
func (r *Runner) Unproved() []string { return slices.Clone(r.unproved) }

// AskAboutUnproved keeps a result from passing whose finding was taken back.
func (r *Runner) AskAboutUnproved() []verdict.Question {
	if len(r.unproved) == 0 {
		return nil
	}
	checks := strings.Join(r.unproved, ", ")
	if r.awaited != "" {
		text := r.awaited + " The test ended before it could confirm that; run it again"
		return []verdict.Question{{Kind: verdict.Unconfirmed, Owner: checks, Text: text}}
	}
	if r.shortens() {
		return []verdict.Question{{Kind: verdict.Unconfirmed, Owner: checks, Text: r.waits.Sleeps.Unconfirmed(checks)}}
	}
	return []verdict.Question{{Kind: verdict.Unconfirmed, Owner: checks, Text: checks + " failed after the data were put back, " +
		"but new processes did not confirm that. If the service keeps a cache in memory, write rewind: processes"}}
}
