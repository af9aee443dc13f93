package schedule

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/result"
)

// The names under which a target file accepts the findings of the searches.
const (
	OrdersStage  = "explore"
	CrashesStage = "crash-points"
)

// Findings has the first violation of each check and harm.
func (r Result) Findings() []result.Finding {
	var o result.Outcome
	if r.Schedule != nil {
		o.Find(r.Schedule.Outcome.Violated...)
	}
	for _, c := range r.Outcomes {
		o.Find(c.Outcome.Violated...)
	}
	o.Find(r.Afterwards...)
	return weigh(o.Findings, r.Terms, OrdersStage)
}

// Findings has the first violation of each check and harm.
func (r CrashResult) Findings() []result.Finding {
	var o result.Outcome
	for _, p := range r.Points {
		o.Find(p.Outcome.Violated...)
	}
	o.Find(r.Afterwards...)
	return weigh(o.Findings, r.Terms, CrashesStage)
}

func weigh(findings []result.Finding, terms result.Terms, stage string) []result.Finding {
	for i, f := range findings {
		findings[i] = terms.Weigh(f.Violation, stage)
	}
	return findings
}

// counted stands for so many violations, also if they were not kept.
func counted(findings []result.Finding, violations int) []result.Finding {
	if violations == 0 || len(findings) == 0 {
		return make([]result.Finding, violations)
	}
	return findings
}

// tolerated ends the summary of a search whose findings do not fail the service.
func tolerated(findings []result.Finding) string {
	switch {
	case len(findings) == 0, slices.ContainsFunc(findings, result.Fails):
		return ""
	case findings[0].Warning:
		return ". That is a warning: the data are right, and only the answer is wrong. --strict fails for it"
	}
	return ". The target file accepts that: " + findings[0].Accepted
}

// AndRetry ends the name of an actor that sends its own request, and then that of the first actor again.
const AndRetry = " and a retry"
