package probe

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/scenarios"
)

// checkProbe finds out whether the target file fits the service, and calibrates for the other probes.
var checkProbe = Probe{
	Plan: func(t *Test) ([]Stage, error) {
		return []Stage{{Name: "check", Demand: Checks, Run: t.checkTarget}}, nil
	},
	Judge: judgeCheck,
}

func (t *Test) checkTarget(ctx context.Context, turn Turn) (Outcome, error) {
	l, repaired := preflight.Listener{Idle: t.Route.Idle}, false
	l.Repaired = func(repairs []preflight.Repair) {
		repaired = true
		turn.Repair(repairs)
	}
	if t.SetupFailed != nil {
		l.Failed = func(f preflight.Failure) {
			if t.SetupFailed(f) {
				turn.offer()
			}
		}
	}
	out, err := t.check(ctx, turn, l)
	if err != nil || out.Fits || repaired || t.Target.Contract.Profile == "" || t.WantsAnswer(out.Questions) {
		return out, err
	}
	// The check ends at a replay that differs from the contract. If the file fits otherwise, the service has broken a promise.
	turn.Target.Contract.Replay = target.Replay{Does: "anything", Marker: "none"}
	if again, err := t.check(ctx, turn, preflight.Listener{}); err == nil && again.Fits {
		for _, line := range out.Open {
			suspect(&again.Stage, result.RefusedRetry(line))
		}
		return again, nil
	}
	return out, nil
}

func (t *Test) check(ctx context.Context, turn Turn, l preflight.Listener) (out Outcome, _ error) {
	of, dir, known := turn.Target, turn.Dir, turn.Known
	var controls *preflight.Controls
	fits := true
	l.Replay, l.Start, l.OfRoute = t.Route.Replay, t.start, t.Route.Own
	l.HasScheduler, l.FindsProfile = t.Scheduler, !t.KeepsContract
	l.MayDecide = t.Short && t.Searches && !t.All && len(of.Accept) == 0 && !t.Route.MayRepeat
	l.Propose = func(preflight.Proposal) {}
	l.Ask = func(kind preflight.CheckNoteKind, q result.Question) {
		if kind == preflight.Fails && q.Kind == result.UndeclaredCall { // all else may follow from an invented answer
			d := out.Doubts().Without(func(earlier result.Question) bool { return earlier.Kind != q.Kind })
			out.Open, out.Questions, out.Suspected, out.Suspicions = d.Open, d.Questions, nil, nil
		}
		out.Ask(service.Redact(of, q))
		fits = fits && kind != preflight.Fails
	}
	l.Learn = func(news calibration.Calibration) {
		known = known.With(news)
		turn.Learn(news)
	}
	l.Suspect = func(s result.Suspicion) { suspect(&out.Stage, service.Redact(of, s)) }
	l.Say = func(note preflight.CheckNote) {
		switch note.Kind {
		case preflight.Fails, preflight.Conflicts:
			l.Ask(note.Kind, result.Question{Kind: result.Misfit, Text: note.Text})
		default:
			out.Notes = append(out.Notes, service.Redact(of, note.Text))
		}
	}
	l.Controlled = func(c preflight.Controls) bool {
		controls = &c
		work := calibration.Work{Facts: c.Facts, Ledger: c.Ledger, Effects: duty.Effects(c.Facts, c.Ledger), Decisive: c.Decisive}
		work.Delays, work.Timers = c.Delays, c.Timers
		work.Scheduler = c.Scheduler
		work.Generated = effect.GeneratedIn(c.Facts.Controls)
		l.Learn(calibration.Calibration{Work: &work})
		out.tick(duty.Retry, slices.ContainsFunc(c.Facts.Controls, func(w effect.Window) bool { return w.Kind == effect.Repetition }))
		if t.Route.MayRepeat {
			model := effect.Classify(c.Facts)
			if out.Repeats = model.Repeats(); len(out.Repeats) > 0 { // no duplicate is tested
				c.NotChecked = slices.Concat(c.NotChecked, effect.UntestedByproducts(model))
				out.Open, out.Questions, out.Suspected, out.Suspicions, fits = nil, nil, nil, nil, true
				return false
			}
		}
		out.Ask(service.Redact(of, c.Questions)...)
		if t.WantsAnswer(out.Questions) {
			return false
		}
		t.Show(out.Questions)
		if c.Decisive {
			suspect(&out.Stage, service.Redact(of, c.Suspected)...)
		}
		return !c.Decisive
	}
	err := t.calibrate(ctx, turn, l)
	out.Outside = known.Serving.OtherStores
	if err = errors.Join(err, of.Redactor().Logs(dir)); controls != nil {
		c := service.Redact(of, *controls)
		out.Gaps = c.Gaps
		out.Ledger, out.NotChecked, err = c.Ledger, c.NotChecked, errors.Join(err, c.Save(dir))
	}
	if err = of.Redactor().Error(err); err != nil {
		return out, fmt.Errorf("%w (logs: %s)", err, dir)
	}
	out.Fits = fits
	if fits {
		out.Ask(service.Redact(of, t.askAboutUnseenData(known))...)
		way := known.Renewal()
		out.Rewinds, out.NoLoad = service.Redact(of, way.Why), way.NoLoad
	}
	return out, nil
}

// calibrate runs the check on the testbed that the next probe needs.
func (t *Test) calibrate(ctx context.Context, turn Turn, l preflight.Listener) error {
	of, dir := turn.Target, turn.Dir
	if !pool.Applies(of) {
		return preflight.CheckTarget(ctx, turn.Pool, nil, of, turn.Known.Waits, dir, l)
	}
	settled, err := of.With(scenarios.Scenario{}.Subject, "")
	o := pool.TrafficOptions(settled)
	if t.Explores {
		turn.Target = turn.Known.Complete(t.Target) // later stages get this testbed, so it has their contract
		o, err = t.series(turn).TestbedOptions(t.exploreOptions(turn))
	}
	if err != nil {
		return err
	}
	o.Dir = dir
	return preflight.CheckTarget(ctx, turn.Pool, &o, of, turn.Known.Waits, dir, l)
}

// judgeCheck also gets each stage that has saved no result.
func judgeCheck(s *combined.Stage, dir string, a Answers) error {
	if !s.Fits || !a.Changed() || len(s.Repeats) > 0 {
		return nil
	}
	for _, route := range added(a.Now.MayFailOpen, a.Then.MayFailOpen) {
		a.askForRun(s, "it ran while "+route+" could fail open")
	}
	then, now, err := preflight.RejudgeControls(dir, a.Declare)
	if errors.Is(err, os.ErrNotExist) { // the check ended before its controls; its questions stay
		return nil
	} else if err != nil {
		return err
	}
	d := s.Doubts().Without(a.settledIn(now.Questions))
	s.Open, s.Questions, s.Ledger = d.Open, d.Questions, now.Ledger
	s.Ask(now.Questions...)
	s.Gaps = slices.DeleteFunc(slices.Clone(s.Gaps), func(g duty.Gap) bool {
		return g.Obstacle == duty.Unwatched && effect.Place{Table: g.At}.In(a.Now.NotCompared)
	})
	lines, typed := s.Suspected, s.Suspicions
	s.Suspected, s.Suspicions = nil, nil
	for _, line := range lines {
		if !slices.ContainsFunc(then.Suspected, func(old result.Suspicion) bool { return old.Text == line }) {
			suspect(s, result.SavedSuspicion(line, typed))
		}
	}
	suspect(s, now.Suspected...)
	return nil
}

func suspect(s *combined.Stage, all ...result.Suspicion) {
	for _, one := range all {
		s.Suspected, s.Suspicions = append(s.Suspected, one.Text), append(s.Suspicions, one)
	}
}
