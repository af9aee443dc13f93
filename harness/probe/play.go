package probe

import (
	"context"
	"errors"
	"sync"

	"github.com/idemstorm/idemstorm/harness/base/throttle"
	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/ratelimit"
	"github.com/idemstorm/idemstorm/harness/engine/renew"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/preflight"
)

// played gathers what a stage says while it runs.
type played struct {
	end     func()
	learned calibration.Collector

	mu      sync.Mutex
	setback Setback
	spent   string // why its later trials have shown nothing
}

// Play runs a stage.
func (t *Test) Play(ctx context.Context, stage Stage, turn Turn) (Outcome, error) {
	playing, end := context.WithCancel(ctx)
	defer end()
	p := &played{end: end}
	turn = t.complete(turn, p)
	forget := preflight.Forgetting(turn.Target, t.Route.Replay)
	out, err := stage.Run(playing, turn)
	out.Name = stage.Name
	if p.spent != "" {
		out.Ask(result.Question{Kind: result.Unfinished, Text: p.spent + " Raise that limit, or write rewind: stores"})
	}
	if ctx.Err() == nil && t.startsAnew(err) {
		forget()
		return Outcome{Setback: Setback{Anew: true}}, nil
	}
	limit, met := turn.Known.Waits.Limits.Met()
	if met && playing.Err() == nil && !(limit.OfSetup && stage.Demand == Checks) { // the check repairs a setup itself
		allowance, helps := t.getPast(limit, stage, turn, out)
		if helps {
			return Outcome{Setback: Setback{Anew: true}, Learned: allowance}, nil
		}
		p.learned.Add(allowance)
		if out.Exit(t.Target.Accept) != verdict.ExitViolated {
			turn.ranOut(renew.Limits)
		}
		out.Ask(result.Question{Kind: result.Unfinished, Text: throttle.TooLittle})
	}
	out.Setback, out.Learned = p.setback, p.learned.Snapshot()
	return out, err
}

// complete gives a turn its testbeds, and the ways to ask for a repair.
func (t *Test) complete(turn Turn, p *played) Turn {
	view := t.Pool.ForTurn(turn.Known)
	turn.Pool = view
	turn.Learn = func(news calibration.Calibration) {
		view.Learn(news)
		p.learned.Add(news)
	}
	turn.Repair = func(repairs []preflight.Repair) bool {
		accepted := t.MayRepair(repairs)
		if accepted {
			p.endWith(func(s *Setback) { s.Repairs = repairs })
		}
		return accepted
	}
	turn.offer = func() { p.endWith(func(s *Setback) { s.Offers = true }) }
	turn.ranOut = func(why string) {
		var repairs []preflight.Repair
		if limit, met := turn.Known.Waits.Limits.Met(); met && limit.OfSetup {
			repairs = preflight.SettingUpOnce(t.Target)
		}
		if repairs == nil {
			repairs = preflight.Rewinding(t.Target, why)
		}
		if repairs != nil && t.Target.MayRewind() && !turn.HasFailed { // a new round might not find that again
			turn.Repair(repairs)
		}
	}
	if t.Target.MayRewind() {
		turn.Known.Waits.Limits = &ratelimit.Watch{Spent: func(why string) {
			p.mu.Lock()
			p.spent = why
			p.mu.Unlock()
			turn.ranOut(why)
		}}
	}
	return turn
}

func (p *played) endWith(change func(*Setback)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	change(&p.setback)
	p.end()
}

// startsAnew reports whether an error of the check calls for other processes, and lets the next check have them.
func (t *Test) startsAnew(err error) bool {
	before := t.start
	switch {
	case errors.Is(err, preflight.ErrNeedsLauncher):
		t.start = preflight.WholeCommand
	case errors.Is(err, preflight.ErrNeedsNewProcesses):
		t.start = max(t.start, preflight.NewProcesses)
	default:
		return false
	}
	return t.start > before
}
