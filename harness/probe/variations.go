package probe

import (
	"context"
	"errors"
	"iter"
	"os"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/probe/variation"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/reports"
)

// Variations is the stage that varies the request, and repeats old keys.
const Variations = "variations"

// variationsProbe varies the request under a used key.
var variationsProbe = Probe{Kind: combined.Variations, Plan: planVariations, Judge: judgeVariations}

func planVariations(t *Test) ([]Stage, error) {
	if id, _ := variation.SharedID(t.Target); !t.Target.Running() && !variation.Applies(t.Target) && id == "" {
		return nil, nil
	}
	stage := Stage{Name: Variations, Demand: SendsFew, Run: t.tryVariations, LeftOut: t.whyNotStarted()}
	if !t.Short { // then it repeats old keys too
		stage.CoveredBy = "in-flight"
	}
	return []Stage{stage}, nil
}

func (t *Test) tryVariations(ctx context.Context, turn Turn) (Outcome, error) {
	if turn.Known.Renewal().Identical {
		return leftOut("the request does its work only under its own key"), nil
	}
	dir, traffic := turn.Dir, turn.Traffic(t.Seed-1)
	var out Outcome
	var others iter.Seq[target.Target]
	if t.Route.Another != nil {
		others = t.Route.Another.Ways
	}
	facts, err := variation.Run(ctx, turn.Pool, traffic, others, !traffic.Own && turn.Covered)
	var varied verdict.Variations
	if err = errors.Join(err, variation.RemoveFacts(dir)); facts != nil {
		varied = variation.Judge(*facts)
		err = errors.Join(err, variation.SaveFacts(dir, variation.Redact(t.Target, *facts), varied))
	}
	secrets := t.Target.Redactor()
	err = secrets.Error(errors.Join(err, secrets.Logs(dir)))
	varied = service.Redact(t.Target, varied)
	out.Varied, out.Reproduce = &varied, t.again(TestCommand(t.File)+" --only "+turn.StageName)
	return out, errors.Join(err, reports.SaveResult(dir, varied))
}

func judgeVariations(s *combined.Stage, dir string, a Answers) error {
	r, err := variation.Rejudge(dir, a.Declare)
	if errors.Is(err, os.ErrNotExist) {
		err = a.keepVariations(s, dir)
	} else if err == nil {
		s.Varied, s.Reproduce = &r, TestCommand(a.File)+" --only "+s.Name
	}
	if err == nil {
		isSettled := func(q result.Question) bool { return q.Kind == result.NarrowKey && a.answered(q) }
		d := verdict.Doubts{Open: s.Varied.Open, Questions: s.Varied.Questions}
		if slices.ContainsFunc(d.Questions, isSettled) {
			d = d.Without(isSettled)
			s.Varied.Open, s.Varied.Questions = d.Open, d.Questions
		}
	}
	return err
}

// keepVariations keeps the verdict of variations that have saved no facts. Only a question about a place that is
// no longer compared ends.
func (a Answers) keepVariations(s *combined.Stage, dir string) error {
	r, err := readResult[verdict.Variations](dir)
	if err != nil {
		return err
	}
	d := verdict.Ask(result.SavedQuestions(r.Open, r.Questions)...)
	r.Open, r.Questions = d.Open, d.Questions
	s.Varied, s.Reproduce = &r, TestCommand(a.File)+" --only "+s.Name
	if !a.Changed() {
		return nil
	}
	for _, q := range r.Questions {
		if a.answered(q) && declares(a.Now.Once, q) {
			a.askForRun(s, q.Place+" is an effect now, and the stage saves no facts")
		}
	}
	d = d.Without(a.answered)
	r.Open, r.Questions = d.Open, d.Questions
	var ledger result.Ledger
	for _, e := range r.Ledger {
		if e.Account == result.AccountQuestion && evidence.Declares(a.Now.NotCompared, e.Place) {
			e.Account, e.Rule, e.Why = result.AccountDeclared, result.FieldNotCompared, ""
		}
		ledger = ledger.Add(e)
	}
	r.Ledger = ledger
	r.NotChecked = append(r.NotChecked, "variations with the new answers. That stage saves no facts, so its result is the one from before")
	a.askAfterWithdrawal(s)
	return nil
}
