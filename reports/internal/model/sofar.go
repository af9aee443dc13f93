package model

import (
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/combined"
	"github.com/idemstorm/idemstorm/harness/verdict"
)

// RouteSoFar is the route of the newest stage, while the test of several routes runs. It judges no other route.
func RouteSoFar(r combined.Result) Route {
	name := r.Stages[len(r.Stages)-1].Route
	r.Routes = slices.DeleteFunc(slices.Clone(r.Routes), func(route combined.Route) bool { return route.Name != name })
	l := NewRoutes(r, UnknownDir).Lines[0]
	if l.Own == nil {
		l.Status = verdict.NotJudged
		return l
	}
	done, open := 0, 0
	for _, s := range l.Own.Stages {
		switch {
		case s.LeftOut:
		case s.NotRun == string(verdict.Interrupted): // that is what would be saved if the test ended now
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
		l.Status, l.Says = verdict.NotJudged, "waiting"
	case open > 0:
		l.Status, l.Says = verdict.NotJudged, fmt.Sprintf("running, %d of %d stages done", done, done+open)
	case l.JustPassed(): // a race with a later route may still fail it
		l.Says = "no violation found"
	}
	return l
}
