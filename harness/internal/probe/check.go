package probe

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/engine/pool"
	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/scenarios"
)

// checkProbe finds out whether the target file fits the service, and calibrates for the other probes.
var checkProbe = Probe{
	Plan: func(t *Test) ([]Stage, error) {
		return []Stage{{Name: "check", Demand: Checks, Run: t.checkTarget}}, nil
	},
	Judge: judgeCheck,
}

func (t *Test) checkTarget(ctx context.Context, turn *Turn) error {
	serves := func(s preflight.Serving) {
		turn.Outside = s.OtherStores
		t.stepless.Store(s.Stepless)
		t.Serves(s)
	}
	l, repaired := preflight.Listener{Serves: serves, Idle: t.Route.Idle}, false
	if t.Repaired != nil {
		l.Repaired = func(repairs []preflight.Repair) {
			repaired = true
			t.Repaired(repairs)
		}
	}
	err := t.check(ctx, t.Target, turn.Dir, &turn.Stage, l)
	if err != nil || turn.Fits || repaired || t.Target.Contract.Profile == "" || t.WantsAnswer(turn.Questions) {
		return err
	}
	// The check ends at a replay that differs from the contract. If the file fits otherwise, the service has broken a promise.
	lenient, again := t.Target, combined.Stage{Name: turn.Name}
	lenient.Contract.Replay = target.Replay{Does: "anything", Marker: "none"}
	if t.check(ctx, lenient, turn.Dir, &again, preflight.Listener{}) == nil && again.Fits {
		again.Suspected = slices.Concat(turn.Open, again.Suspected)
		turn.Stage = again
	}
	return nil
}

func (t *Test) check(ctx context.Context, of target.Target, dir string, stage *combined.Stage, l preflight.Listener) error {
	var controls *preflight.Controls
	fits := true
	l.Propose = func(preflight.Proposal) {}
	l.Ask = func(kind preflight.CheckNoteKind, q verdict.Question) {
		stage.Ask(service.Redact(of, q))
		fits = fits && kind != preflight.Fails
	}
	l.RefusesRetries = func(status int) { // the stages run as with the recommended line, so that accepting it needs no new test
		t.Target.Contract.Replay.Does, t.Target.Contract.Replay.Status = string(contract.Refuses), []int{status}
	}
	l.Say = func(note preflight.CheckNote) {
		switch note.Kind {
		case preflight.Fails, preflight.Conflicts:
			l.Ask(note.Kind, verdict.Question{Kind: verdict.Misfit, Text: note.Text})
		case preflight.Broken:
			stage.Suspected = append(stage.Suspected, service.Redact(of, note.Text))
		default:
			stage.Notes = append(stage.Notes, service.Redact(of, note.Text))
		}
	}
	l.Controlled = func(c preflight.Controls) bool {
		controls = &c
		if t.controls.Store(&c); t.Route.MayRepeat {
			if stage.Repeats = effect.Classify(c.Facts).Repeats(); len(stage.Repeats) > 0 { // no duplicate is tested
				stage.Open, stage.Questions, stage.Suspected, fits = nil, nil, nil, true
				return false
			}
		}
		stage.Ask(service.Redact(of, c.Questions)...)
		if t.WantsAnswer(stage.Questions) {
			return false
		}
		t.Show(stage.Questions)
		return true
	}
	err := t.calibrate(ctx, of, dir, l)
	if err = errors.Join(err, of.Redactor().Logs(dir)); controls != nil {
		c := service.Redact(of, *controls)
		stage.Ledger, stage.NotChecked, err = c.Ledger, c.NotChecked, errors.Join(err, c.Save(dir))
	}
	if err = of.Redactor().Error(err); err != nil {
		return fmt.Errorf("%w (logs: %s)", err, dir)
	}
	if stage.Fits = fits; fits {
		way := of.Renewal().Way()
		stage.Rewinds, stage.NoLoad = service.Redact(of, way.Why), way.NoLoad
	}
	return nil
}

// calibrate runs the check on the testbed that the next probe needs.
func (t *Test) calibrate(ctx context.Context, of target.Target, dir string, l preflight.Listener) error {
	if !pool.Applies(of) {
		return preflight.CheckTarget(ctx, t.Pool, nil, of, dir, l)
	}
	settled, err := of.With(scenarios.Scenario{}.Subject, "")
	o := pool.TrafficOptions(settled)
	if t.Explores {
		o, err = t.Series.TestbedOptions(t.exploreOptions(dir))
	}
	if err != nil {
		return err
	}
	o.Dir = dir
	return preflight.CheckTarget(ctx, t.Pool, &o, of, dir, l)
}

// judgeCheck also gets each stage that has saved no result.
func judgeCheck(s *combined.Stage, dir string, a Answers) error {
	if !s.Fits || !a.Changed() || len(s.Repeats) > 0 {
		return nil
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
	s.Suspected = slices.DeleteFunc(slices.Clone(s.Suspected), func(text string) bool { return slices.Contains(then.Suspected, text) })
	s.Suspected = append(s.Suspected, now.Suspected...)
	return nil
}
