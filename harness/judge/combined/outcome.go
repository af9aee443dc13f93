package combined

import (
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// This file reads the saved forms of a stage's result as one Outcome.

// Kind is "" for the check, and for a stage without a result.
func (s Stage) Kind() Kind {
	switch {
	case s.Orders != nil:
		return Orders
	case s.Crashes != nil:
		return Crashes
	case s.Run != nil:
		return Run
	case s.Varied != nil:
		return Variations
	case s.Outcome != nil:
		return Kind(s.Outcome.Probe)
	}
	return ""
}

// outcome is the result of the stage's probe, without the doubts of the stage itself.
func (s Stage) outcome() result.Outcome {
	switch {
	case s.Orders != nil:
		return outcomeOfOrders(*s.Orders)
	case s.Crashes != nil:
		return outcomeOfCrashes(*s.Crashes)
	case s.Run != nil:
		return outcomeOfRun(s.Run.Verdict)
	case s.Varied != nil:
		return outcomeOfVariations(*s.Varied)
	case s.Outcome != nil:
		return *s.Outcome
	}
	return result.Outcome{Coverage: result.Coverage{Partial: !s.Fits}}
}

func outcomeOfOrders(r schedule.Result) result.Outcome {
	o := result.Outcome{Questions: r.Doubts().All(), Ledger: r.Ledger, Assumptions: r.Assumed, Coverage: coverage(r.Exit(), r.NotChecked)}
	o.Findings = r.Findings()
	return o
}

func outcomeOfCrashes(r schedule.CrashResult) result.Outcome {
	o := result.Outcome{Questions: r.Doubts().All(), Ledger: r.Ledger, Assumptions: r.Assumed, Coverage: coverage(r.Exit(), r.NotChecked)}
	o.Findings = r.Findings()
	return o
}

func outcomeOfRun(v verdict.Verdict) result.Outcome {
	o := result.Outcome{Questions: v.Open(), Ledger: v.Ledger, Assumptions: v.Assumed, Coverage: coverage(v.Exit(), v.NotChecked)}
	for _, f := range v.Findings {
		if f.Status != result.Violated {
			continue
		}
		var first verdict.Violation
		if len(f.Violations) > 0 {
			first = f.Violations[0]
		}
		o.Find(violationOf(f.Invariant, first))
	}
	return o
}

func outcomeOfVariations(r verdict.Variations) result.Outcome {
	o := result.Outcome{Questions: verdict.Doubts{Open: r.Open, Questions: r.Questions}.All(), Ledger: r.Ledger}
	o.Coverage = result.Coverage{Tested: r.Counted > 0, NotChecked: r.NotChecked}
	for _, v := range r.Tried {
		if v.Violation != nil {
			o.Find(violationOf(v.Invariant, *v.Violation))
		}
	}
	return o
}

func violationOf(invariant string, v verdict.Violation) schedule.Violation {
	return schedule.Violation{
		Invariant: invariant, Sentence: v.Sentence, Expected: v.Expected, Seen: v.Seen, Repeated: v.Repeated, Offer: v.Offer,
		Harm: v.Harm, Witness: schedule.WitnessOf(v), Called: v.Called, Published: v.Published, InProgress: v.InProgress,
		Harms: v.Harms, AfterFailure: v.AfterFailure, Parts: v.Parts, OfAnswer: v.OfAnswer,
	}
}

func coverage(exit int, notChecked []string) result.Coverage {
	return result.Coverage{Tested: true, Partial: exit != result.ExitPassed, NotChecked: notChecked}
}
