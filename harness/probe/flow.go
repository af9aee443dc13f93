package probe

import (
	"context"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/journal"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/judge/flow"
)

// Flow is the stage that asks about work which two recorded steps have both done. It sends nothing.
const Flow = "flow"

var flowProbe = Probe{Kind: Flow, Judge: judgeFlow, Plan: func(t *Test) ([]Stage, error) {
	if len(t.Route.Twice) == 0 {
		return nil, nil
	}
	return []Stage{{Name: Flow, Demand: SendsFew, Run: t.compareSteps}}, nil
}}

// flowFacts are saved in flowFile.
type flowFacts struct {
	Twice         []flow.Twice `json:"twice"`
	MustNotRepeat []string     `json:"must_not_repeat,omitempty"`
}

const flowFile = "flow.json.gz"

func (t *Test) compareSteps(_ context.Context, turn Turn) (out Outcome, _ error) {
	if turn.Known.Work == nil {
		return out, errNoWork
	}
	facts := flowFacts{MustNotRepeat: t.Target.MustNotRepeat}
	for _, twice := range flow.Confirm(t.Route.Twice, turn.Known.Work.Generated) {
		isWork := func(e result.Entry) bool {
			return e.Place == twice.Place && (e.Account == result.AccountViolation || e.Account == result.AccountCompared && e.Ground != "assumed")
		}
		if slices.ContainsFunc(turn.Known.Work.Ledger, isWork) {
			facts.Twice = append(facts.Twice, service.Redact(t.Target, twice))
		}
	}
	if len(facts.Twice) == 0 {
		return leftOut("its recorded steps share no change that is shown to be work"), nil
	}
	out.Outcome, out.Reproduce = facts.judge(t.Target.MayRepeat), t.Route.Again
	return out, journal.Save(filepath.Join(turn.Dir, flowFile), facts)
}

// judge recommends no line: two instalments rightly make the same change.
func (f flowFacts) judge(mayRepeat []string) *result.Outcome {
	o := result.Outcome{Probe: Flow, Coverage: result.Coverage{Tested: true}}
	for _, twice := range f.Twice {
		switch name := twice.Name(); {
		case twice.In(f.MustNotRepeat):
			o.Find(result.Violation{
				Invariant: "at-most-once", Harm: "Two steps each " + twice.Change, Sentence: twice.Sentence(),
				Expected: "1 change of " + name, Seen: "2 changes", Harms: result.Doubled(name),
			})
		case !twice.In(mayRepeat):
			o.Questions = append(o.Questions, result.Question{Kind: result.InFlow, Place: name, Text: twice.Sentence(), Fixes: []result.Fix{
				{If: "only one step may do that", Field: "must_not_repeat", Value: strconv.Quote(name), List: true},
				{If: "both are meant to", Field: result.FieldMayRepeat, Value: strconv.Quote(name), List: true},
			}})
		}
	}
	return &o
}

func judgeFlow(s *combined.Stage, dir string, a Answers) error {
	facts, err := journal.Load[flowFacts](filepath.Join(dir, flowFile))
	if err == nil {
		s.Outcome = facts.judge(a.Now.MayRepeat)
	}
	return err
}
