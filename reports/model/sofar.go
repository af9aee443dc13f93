package model

import (
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
)

// RouteSoFar is the route of the newest stage, while the test of several routes runs. The stages of other
// routes are those that may still race it, or whose race has failed. It judges only the latter.
func RouteSoFar(r combined.Result) Route {
	name := r.Stages[len(r.Stages)-1].Route
	isAwaited := func(s combined.Stage) bool { return s.Route != name && s.NotRun != "" }
	awaitsPairs := slices.ContainsFunc(r.Stages, isAwaited)
	r.Stages = slices.DeleteFunc(slices.Clone(r.Stages), isAwaited)
	r.Routes = slices.DeleteFunc(slices.Clone(r.Routes), func(route combined.Route) bool {
		return !slices.ContainsFunc(r.Stages, func(s combined.Stage) bool { return s.Route == route.Name })
	})
	lines := NewRoutes(r, UnknownDir).Lines
	l := lines[slices.IndexFunc(lines, func(l Route) bool { return l.Name == name })]
	if l.Own == nil {
		l.Status = result.NotJudged
		return l
	}
	done, open := 0, 0
	for _, s := range l.Own.Stages {
		switch {
		case s.LeftOut:
		case s.NotRun == string(result.Interrupted): // that is what would be saved if the test ended now
			open++
		default:
			done++
		}
	}
	if open > 0 { // nothing has stopped it yet
		l.Stop = ""
	}
	switch {
	case l.standing == failed:
	case open > 0 && len(l.Own.Stages) == 1:
		l.Status, l.Says = result.NotJudged, "waiting"
	case open > 0:
		l.Status, l.Says = result.NotJudged, fmt.Sprintf("running, %d of %d stages done", done, done+open)
	case l.Status == result.Held && awaitsPairs:
		l.Status, l.Says, l.AwaitsPairs = result.NotJudged, "waiting for its pairs with other routes", true
	case l.JustPassed():
		l.Says = "no violation found"
	}
	return l
}
