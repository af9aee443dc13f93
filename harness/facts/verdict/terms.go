package verdict

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/result"
)

// Fails reports whether a finding fails the service.
func (f Finding) Fails() bool {
	return f.Status == result.Violated && result.Fails(result.Finding{Accepted: f.Accepted, Warning: f.Warning})
}

// Weigh marks the findings that the terms of the run accept, or take for warnings. One that several routes have must be
// accepted at each.
func (r *Run) Weigh() {
	findings := r.Verdict.Findings
	for i := range findings {
		f := &findings[i]
		if f.Status != result.Violated || len(f.Violations) == 0 {
			continue
		}
		v := f.Violations[0]
		first := result.Violation{Invariant: f.Invariant, Harms: v.Harms, AfterFailure: v.AfterFailure, OfAnswer: v.OfAnswer}
		for _, route := range r.routesOf(*f) {
			terms := r.Terms.At(route.Route, route.Endpoint)
			terms.AnyTrigger = len(r.Faults) > 0
			weighed := terms.Weigh(first, r.Scenario)
			if f.Accepted, f.Warning = weighed.Accepted, weighed.Warning; weighed.Accepted == "" {
				break
			}
		}
	}
	for i, f := range findings { // a failure is no part of a finding that passes
		if f.Fails() && slices.ContainsFunc(findings, func(worse Finding) bool { return worse.Invariant == f.Cause && !worse.Fails() }) {
			findings[i].Cause = ""
		}
	}
}

// routesOf lists those at which a finding may be. That is any route of the run, if a violation names none.
func (r *Run) routesOf(f Finding) []Endpoint {
	named := slices.DeleteFunc(slices.Clone(r.Endpoints), func(e Endpoint) bool { return !slices.Contains(f.Routes, e.Endpoint) })
	switch {
	case len(named) > 0 && len(named) == len(f.Routes):
		return named
	case len(r.Endpoints) > 0:
		return r.Endpoints
	}
	return []Endpoint{{}}
}
