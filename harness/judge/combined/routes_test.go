package combined_test

import (
	"slices"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
)

func withRoutes(names ...string) (r combined.Result) {
	for _, name := range names {
		route := combined.Route{Name: name, Title: name}
		check, race := combined.Stage{Name: "check", Route: name, Fits: true}, combined.Stage{Name: "race", Route: name}
		race.Outcome = &result.Outcome{Probe: "any", Coverage: result.Coverage{Tested: true}}
		switch name {
		case "broken":
			race.Outcome.Find(result.Violation{Invariant: "at-most-once"})
		case "login", "comment":
			check.Repeats = []string{"rows"}
		case "cut-off":
			race.Outcome, race.NotRun = nil, "interrupted"
		case "never", "search":
			route.NotTested, route.Needless = "why", name == "search"
		}
		if r.Routes = append(r.Routes, route); route.NotTested == "" {
			r.Stages = append(r.Stages, check, race)
		}
	}
	return r
}

func TestEachRouteNeedsAVerdictOrAnAnswer(t *testing.T) {
	for _, c := range []struct {
		routes, mayRepeat, declined, accepted []string
		exit, questions                       int
	}{
		{routes: []string{"good", "search"}},
		{routes: []string{"search"}, exit: 5},
		{routes: []string{"good", "cut-off"}, exit: 5, questions: 1},
		{routes: []string{"good", "never"}, exit: 5, questions: 1},
		{routes: []string{"good", "never"}, declined: []string{"never"}},
		{routes: []string{"login", "comment"}, exit: 5, questions: 1},
		{routes: []string{"login", "comment"}, mayRepeat: []string{"login"}, exit: 5, questions: 1},
		{routes: []string{"login", "comment"}, mayRepeat: []string{"login", "comment"}},
		{routes: []string{"good", "broken"}, declined: []string{"broken"}, mayRepeat: []string{"broken"}, exit: 1},
		{routes: []string{"good", "broken"}, accepted: []string{"good"}, exit: 1},
		{routes: []string{"good", "broken"}, accepted: []string{"broken"}},
	} {
		r := withRoutes(c.routes...)
		if r.MayRepeat, r.Declined = c.mayRepeat, c.declined; c.accepted != nil {
			r.Accept = []result.Accepted{{Checks: []string{"at-most-once"}, Routes: c.accepted, Reason: "later"}}
		}
		v := r.Judge()
		recommends := func(q combined.Question) bool {
			return slices.ContainsFunc(q.Fixes, func(f result.Fix) bool { return f.Recommended })
		}
		if v.Exit != c.exit || len(v.Questions) != c.questions || len(v.Stages) != len(r.Stages) || slices.ContainsFunc(v.Questions, recommends) {
			t.Errorf("%+v: exit %d, %+v", c, v.Exit, v.Questions)
		}
	}
}
