package combined

import (
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/result"
)

// This file compares the findings with those that the target file accepts.

// AcceptedAt leaves out what is accepted only at other routes.
func AcceptedAt(all []result.Accepted, route Route) []result.Accepted {
	return slices.DeleteFunc(slices.Clone(all), func(a result.Accepted) bool { return !route.isMeantBy(a) })
}

// isMeantBy lets no harm of one recorded request stand for that of a further one.
func (r Route) isMeantBy(a result.Accepted) bool {
	names := slices.Concat(a.Routes, a.Pair)
	return len(names) == 0 || slices.ContainsFunc(names, r.isNamed) || !HasHarms(a) && r.In(names)
}

func (r Route) isNamed(name string) bool {
	return name == r.Name || name == r.Title
}

// HasHarms reports whether an entry accepts single harms, and not whole checks.
func HasHarms(a result.Accepted) bool { return len(a.Harms) > 0 }

// everyRoute is Routes, or the only route of a test.
func (r Result) everyRoute() []Route {
	if len(r.Routes) > 0 {
		return r.Routes
	}
	title, _, _ := strings.Cut(r.Request, "\n")
	return []Route{{Title: title}}
}

// at is Of for an element of everyRoute.
func (r Result) at(route Route) Result {
	if len(r.Routes) == 0 {
		return r
	}
	return r.Of(route)
}

// newHarms are the entries that would accept the findings, without a reason.
func (r Result) newHarms(findings []Finding) (entries []result.Accepted) {
	for _, route := range r.everyRoute() {
		accepted := r.at(route).Accept
		for _, f := range findings {
			if f.Route != route.Name || f.Warning {
				continue
			}
			entry := result.Accepted{FoundBy: Whole(f.Stage), Thorough: r.Depth != Short}
			_, entry.Harms = result.Acceptance(slices.Concat(accepted, AcceptedAt(entries, route)), f)
			switch {
			case len(entry.Harms) == 0:
				continue
			case f.Pair != "":
				entry.Pair = result.SplitNames(f.Pair)
			case route.Title != "":
				entry.Routes = []string{route.Title}
			}
			entries = addEntry(entries, entry)
		}
	}
	return entries
}

func addEntry(entries []result.Accepted, a result.Accepted) []result.Accepted {
	for i, known := range entries {
		if known.FoundBy == a.FoundBy && slices.Equal(known.Routes, a.Routes) && slices.Equal(known.Pair, a.Pair) {
			entries[i].Harms = append(known.Harms, a.Harms...)
			return entries
		}
	}
	return append(entries, a)
}

// goneHarms are the entries with only those harms that the test has looked for, and has not found.
func (r Result) goneHarms(findings []Finding) (entries []result.Accepted) {
	for _, a := range r.Accept {
		routes := slices.DeleteFunc(slices.Clone(r.everyRoute()), func(route Route) bool { return !route.isMeantBy(a) })
		if !HasHarms(a) || !r.hasLookedFor(a, routes) {
			continue
		}
		gone := a
		gone.Harms = slices.DeleteFunc(slices.Clone(a.Harms), func(harm string) bool {
			return slices.ContainsFunc(findings, func(f Finding) bool {
				there := slices.ContainsFunc(routes, func(route Route) bool { return route.Name == f.Route })
				return there && slices.Contains(result.HarmsOf(f.Violation), harm) && result.Covers(a, f, harm)
			})
		})
		if HasHarms(gone) {
			entries = append(entries, gone)
		}
	}
	return entries
}

// hasLookedFor reports whether the stage of an entry has run at each of its routes. A shard may lack some of them.
func (r Result) hasLookedFor(a result.Accepted, routes []Route) bool {
	names := slices.Concat(a.Routes, a.Pair)
	isMissing := func(name string) bool {
		return !slices.ContainsFunc(routes, func(route Route) bool { return route.isNamed(name) })
	}
	if a.Thorough && r.Depth == Short || len(names) == 0 && len(r.Routes) > 0 || slices.ContainsFunc(names, isMissing) {
		return false
	}
	played := 0
	for _, route := range routes {
		ran, whole := r.at(route).hasRun(a.FoundBy)
		if !whole {
			return false
		}
		if ran {
			played++
		}
	}
	return played == len(routes) || len(a.Pair) > 0 && played > 0 // only one route of a pair races it
}

// hasRun reports whether each part of a stage has run, and whether it has left nothing open. "" stands for all stages.
func (r Result) hasRun(name string) (ran, whole bool) {
	ran = slices.ContainsFunc(r.Stages, func(s Stage) bool { return s.NotRun == "" })
	if name != "" {
		r.Stages = slices.DeleteFunc(slices.Clone(r.Stages), func(s Stage) bool { return Whole(s.Name) != Whole(name) })
		ran = len(r.Stages) > 0 && !slices.ContainsFunc(r.Stages, func(s Stage) bool { return s.NotRun != "" })
	}
	cut := slices.ContainsFunc(r.Stages, func(s Stage) bool { return s.OutOfTime })
	return ran, len(r.Stages) > 0 && !cut && r.Thorough()
}
