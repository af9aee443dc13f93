package verdict

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
)

func TestARunIsWeighedLikeATest(t *testing.T) {
	accept := func(a result.Accepted) result.Terms {
		a.Reason = "known"
		return result.Terms{Accept: []result.Accepted{a}}
	}
	doubled, orders, both := Violation{Harms: "doubled orders"}, []string{"POST /orders"}, []string{"POST /orders", "POST /refunds"}
	for name, c := range map[string]struct {
		terms  result.Terms
		found  Violation
		routes []string
		doubt  string
		exit   int
	}{
		"a wrong answer warns":           {terms: result.Terms{Warns: true}, found: Violation{OfAnswer: true}},
		"unless the run is strict":       {found: Violation{OfAnswer: true}, exit: 1},
		"doubled work never only warns":  {terms: result.Terms{Warns: true}, found: doubled, exit: 1},
		"an accepted harm":               {terms: accept(result.Accepted{Harms: []string{"doubled orders"}}), found: doubled},
		"beside an open question":        {terms: accept(result.Accepted{Harms: []string{"doubled orders"}}), found: doubled, doubt: "open", exit: 5},
		"another harm":                   {terms: accept(result.Accepted{Harms: []string{"doubled fees"}}), found: doubled, exit: 1},
		"in another scenario":            {terms: accept(result.Accepted{Checks: []string{"at-most-once"}, Stages: []string{"storm"}}), found: doubled, exit: 1},
		"at its route":                   {terms: accept(result.Accepted{Checks: []string{"at-most-once"}, Routes: orders}), found: doubled, routes: orders},
		"at a further route too":         {terms: accept(result.Accepted{Checks: []string{"at-most-once"}, Routes: orders}), found: doubled, routes: both, exit: 1},
		"at a route that nobody can say": {terms: accept(result.Accepted{Checks: []string{"at-most-once"}, Routes: orders}), found: doubled, routes: []string{""}, exit: 1},
	} {
		f := Finding{Invariant: "at-most-once", Status: result.Violated, Violations: []Violation{c.found}, Routes: c.routes, Why: c.doubt}
		run := Run{Scenario: "race", Terms: c.terms, Endpoints: []Endpoint{{Endpoint: both[0]}, {Endpoint: both[1]}}, Verdict: Verdict{Findings: []Finding{f}}}
		if run.Weigh(); run.Verdict.Exit() != c.exit {
			t.Errorf("%s: exit code %d, want %d", name, run.Verdict.Exit(), c.exit)
		}
	}
}
