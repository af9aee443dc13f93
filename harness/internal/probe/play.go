package probe

import (
	"context"
	"slices"
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/internal/base/throttle"
	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/engine/ratelimit"
	"github.com/idemstorm/idemstorm/harness/internal/engine/renew"
	"github.com/idemstorm/idemstorm/harness/internal/engine/rerun"
	"github.com/idemstorm/idemstorm/harness/internal/facts/result"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
	"github.com/idemstorm/idemstorm/harness/internal/probe/preflight"
)

// Played is one run of a stage. Package operation decides from its facts whether it counts.
type Played struct {
	Facts rerun.Turn
	// Forget takes back what a check has chosen.
	Forget func()

	test  *Test
	turn  Turn
	out   Outcome
	err   error
	spent atomic.Pointer[string] // why its later trials have shown nothing

	// A run on a reloaded testbed keeps these to itself.
	learned calibration.Collector
	ranOut  atomic.Bool
}

// Play runs a stage once.
func (t *Test) Play(ctx context.Context, stage Stage, turn Turn) *Played {
	playing, cancel := context.WithCancel(ctx)
	defer cancel()
	p := &Played{test: t, turn: turn, Forget: func() {}}
	if stage.Demand == Checks {
		p.Forget = preflight.Forgetting(turn.Target, t.Route.Replay)
	}
	turn = p.withPool(cancel)
	p.out, p.err = stage.Run(playing, turn)
	p.out.Name = stage.Name
	if why := p.spent.Load(); why != nil {
		p.out.Ask(verdict.Question{Kind: verdict.Unfinished, Text: *why + " Raise that limit, or write rewind: stores"})
	}

	f := p.out.Facts(p.out.Exit(t.Target.Accept), turn.Known)
	f.Checks, f.OneByOne, f.Stopped = stage.Demand == Checks, stage.Demand.Explores(), ctx.Err() != nil
	f.Troubled = p.err != nil || p.ranOut.Load() || len(p.out.Suspected) > 0
	f.Reloaded = turn.Pool.Reloaded()
	f.Renewed = turn.Known.Renewal().Rewinds && stage.Name != Compete && !f.OfLoad && turn.Pool.Restarted()
	limit, met := turn.Known.Waits.Limits.Met()
	if met && playing.Err() == nil && !(limit.OfSetup && f.Checks) { // the check repairs a setup itself
		f.Limit = &limit
	}
	p.Facts = f
	return p
}

// withPool completes the turn for its stage. end ends that stage.
func (p *Played) withPool(end func()) Turn {
	t, turn := p.test, p.turn
	view := t.Pool.ForTurn(turn.Known, turn.MayReload)
	turn.Pool = view
	turn.Learn = func(news calibration.Calibration) {
		view.Learn(news)
		p.learned.Add(news)
		if !view.Reloaded() {
			p.turn.Learn(news)
		}
	}
	turn.ranOut = func(why string) {
		if view.Reloaded() {
			p.ranOut.Store(true)
			end()
		} else {
			t.RanOut(why)
		}
	}
	if t.Target.MayRewind() && t.RanOut != nil {
		turn.Known.Waits.Limits = &ratelimit.Watch{Spent: func(why string) {
			p.spent.Store(&why)
			turn.ranOut(why)
		}}
	}
	return turn
}

// Keep returns the outcome of a run that counts, and passes on what it has found out.
func (p *Played) Keep() (Outcome, error) {
	if p.Facts.Reloaded {
		p.turn.Learn(p.learned.Snapshot())
	}
	if p.Facts.Limit != nil {
		if p.Facts.Exit != verdict.ExitViolated {
			p.test.RanOut(renew.Limits)
		}
		p.out.Ask(verdict.Question{Kind: verdict.Unfinished, Text: throttle.TooLittle})
	}
	return p.out, p.err
}

// Facts describes an outcome to package rerun. known is what its stage began with.
func (o Outcome) Facts(exit int, known calibration.Calibration) rerun.Turn {
	judged := combined.Result{Stages: []combined.Stage{o.OrLeftOut()}}.Judge().Stages[0]
	f := rerun.Turn{
		Stage: o.Name, Exit: exit, Questions: judged.Questions, OutOfTime: o.OutOfTime, Fits: o.Fits, Waits: known.Waits,
		OfLoad: o.IsOfLoad(), Sure: o.IsSure(), Reused: o.Reused, AfterFaults: o.AfterFaults, Outside: o.Outside,
	}
	for _, found := range judged.Findings {
		f.Failed = schedule.AddNew(f.Failed, found.Invariant)
	}
	harms := slices.ContainsFunc(judged.Findings, func(f combined.Finding) bool { return result.DoublesOrLoses(f.Violation) })
	f.Minor = !slices.ContainsFunc(judged.Findings, func(f combined.Finding) bool { return !f.Minor })
	f.Sure = f.Sure && !(f.AfterFaults && f.Minor)
	f.Postponed = o.Postponed
	f.ByChance = harms && (f.OfLoad || o.Orders != nil && o.Orders.Rounds != "")
	return f
}
