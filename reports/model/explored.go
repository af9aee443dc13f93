package model

import (
	"path"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/reports/cause"
)

// Explore picks from a test of a route the finding that explains a check which a run has failed. folder has the test,
// below that of the suite. A finding without a cause or a line adds nothing.
func Explore(test combined.Result, folder string, m Mistake) (_ verdict.Explored, found bool) {
	tests := []Test{}
	if len(test.Routes) == 0 {
		tests = append(tests, NewTest(test, folder, ""))
	}
	for _, route := range test.Routes {
		if route.NotTested == "" {
			tests = append(tests, NewTest(test.Of(route), folder, route.Folder))
		}
	}
	failed := append([]string{m.Finding.Invariant}, m.Also...)
	for _, t := range tests {
		for _, f := range t.Findings {
			isSame := slices.ContainsFunc(f.Checks, func(check string) bool { return slices.Contains(failed, check) })
			if !isSame || f.OfScenario || f.Cause == NoCause && len(f.Places) == 0 {
				continue
			}
			e := verdict.Explored{Check: m.Finding.Invariant, Route: t.Request, Cause: f.Cause, Fault: f.Fault, Page: path.Join(folder, HTMLFile)}
			for _, p := range f.Places {
				e.Places = append(e.Places, verdict.CodePlace(p))
			}
			return e, true
		}
	}
	return verdict.Explored{}, false
}

// Explored is what the explorer has added to the mistake; nil for nothing.
func (m Mistake) Explored() *verdict.Explored {
	at := slices.IndexFunc(m.Run.Explored, func(e verdict.Explored) bool { return e.Check == m.Finding.Invariant })
	if at < 0 {
		return nil
	}
	return &m.Run.Explored[at]
}

// Places are the lines of code that the explorer has found.
func (m Mistake) Places() (places []cause.Location) {
	if e := m.Explored(); e != nil {
		for _, p := range e.Places {
			places = append(places, cause.Location(p))
		}
	}
	return places
}
