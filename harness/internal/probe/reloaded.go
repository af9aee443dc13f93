package probe

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/facts/result"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
	"github.com/idemstorm/idemstorm/harness/internal/probe/preflight"
)

// This file keeps what a process remembers of other data out of the results.

// Run runs a stage. On a reloaded testbed only a pass counts: after anything else, the stage runs again on processes
// that have seen no other data, and nothing is kept of its first run.
func (t *Test) Run(ctx context.Context, stage Stage, turn Turn) (Outcome, error) {
	forget := func() {}
	if stage.Demand == Checks {
		forget = preflight.Forgetting(turn.Target, t.Route.Replay)
	}
	takeBack := MarkFolder(turn.Dir)
	first := t.play(ctx, stage, turn, turn.MayShare)
	if !first.turn.Pool.Reloaded() {
		return first.Outcome, first.err
	}
	if t.stands(first) || ctx.Err() != nil && len(first.failed()) == 0 {
		turn.Learn(first.learned.Snapshot())
		return first.Outcome, first.err
	}
	forget()
	again := &played{err: errors.Join(takeBack(), ctx.Err())}
	if again.err == nil {
		again = t.play(ctx, stage, turn, false)
	}
	if again.hasPassed() {
		t.Pool.Misled()
	}
	checks := strings.Join(first.failed(), ", ")
	isGone := first.Exit(t.Target.Accept) == verdict.ExitViolated && again.Exit(t.Target.Accept) != verdict.ExitViolated
	if isGone && (first.harmsByChance() || ctx.Err() != nil) {
		again.Ask(verdict.Question{Kind: verdict.Unconfirmed, Owner: checks, Text: "it failed " + checks +
			" once, and new processes have not confirmed that. The fault may be rare, or the service may keep data in its memory"})
	}
	return again.Outcome, again.err
}

// played is one run of a stage.
type played struct {
	Outcome
	turn Turn
	err  error

	// A run on a reloaded testbed keeps these to itself.
	learned calibration.Collector
	ranOut  atomic.Bool
}

func (t *Test) play(ctx context.Context, stage Stage, turn Turn, mayReload bool) *played {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	p, view := &played{turn: turn}, t.Pool.ForTurn(turn.Known, mayReload)
	p.turn.Pool = view
	p.turn.Learn = func(news calibration.Calibration) {
		view.Learn(news)
		p.learned.Add(news)
		if !view.Reloaded() {
			turn.Learn(news)
		}
	}
	p.turn.ranOut = func(why string) {
		if view.Reloaded() {
			p.ranOut.Store(true)
			cancel()
		} else {
			t.RanOut(why)
		}
	}
	p.Outcome, p.err = t.runWithinLimit(ctx, stage, p.turn)
	p.Name = stage.Name
	if !view.Reloaded() {
		t.asked.add(p.judged().Questions)
	}
	return p
}

// stands reports whether a run on a reloaded testbed has shown nothing that new processes have not.
func (t *Test) stands(p *played) bool {
	if p.err != nil || p.ranOut.Load() || len(p.Suspected) > 0 || slices.ContainsFunc(p.judged().Questions, t.asked.lacks) {
		return false
	}
	confirmsItself := p.turn.Known.Renewal().Rewinds && p.Name != Compete && !p.IsOfLoad()
	return len(p.failed()) == 0 || confirmsItself && p.turn.Pool.Restarted()
}

// hasPassed is false for a check that has ended before its controls.
func (p *played) hasPassed() bool {
	return p.err == nil && len(p.failed())+len(p.judged().Questions) == 0 && p.turn.Known.With(p.learned.Snapshot()).Work != nil
}

func (o Outcome) judged() combined.StageVerdict {
	return combined.Result{Stages: []combined.Stage{o.OrLeftOut()}}.Judge().Stages[0]
}

// failed lists the checks that a stage has failed.
func (o Outcome) failed() (checks []string) {
	for _, f := range o.judged().Findings {
		checks = append(checks, f.Invariant)
	}
	return checks
}

// harmsByChance reports whether work was doubled or lost in an order that a second run need not meet.
func (o Outcome) harmsByChance() bool {
	harms := slices.ContainsFunc(o.judged().Findings, func(f combined.Finding) bool { return result.DoublesOrLoses(f.Violation) })
	return harms && (o.IsOfLoad() || o.Orders != nil && o.Orders.Rounds != "")
}

// askedOnNew has the questions that the stages of a route have raised without a reload.
type askedOnNew struct {
	mu        sync.Mutex
	questions []verdict.Question
}

func (a *askedOnNew) add(questions []verdict.Question) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.questions = append(a.questions, questions...)
}

func (a *askedOnNew) lacks(q verdict.Question) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return !slices.ContainsFunc(a.questions, q.Same)
}
