package model

import (
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/result"
)

// rivalOf is the other route of the finding's pair; "" if it has none.
func (f Finding) rivalOf(route string) string {
	first, second, _ := strings.Cut(f.pair, "; ")
	return map[string]string{first: second, second: first}[route]
}

// sharePairs lets the finding of a pair stand at both of its routes.
func (v Routes) sharePairs() {
	for _, l := range v.Lines {
		for _, f := range l.OwnFailures() {
			at := slices.IndexFunc(v.Lines, func(other Route) bool { return other.Title == f.Rival && other.Status == result.Violated })
			if at >= 0 {
				f.Rival = l.Title
				v.Lines[at].Shared = append(v.Lines[at].Shared, f)
			}
		}
	}
}

// OwnFailures are the findings by which the route's own test fails, each once.
func (l Route) OwnFailures() []Finding { return l.distinct(Finding.Fails) }

// Warnings are its wrong answers beside right data, each once.
func (l Route) Warnings() []Finding { return l.distinct(func(f Finding) bool { return f.Warning }) }

func (l Route) distinct(is func(Finding) bool) (list []Finding) {
	if l.Own == nil {
		return nil
	}
	for _, f := range l.Own.Findings {
		same := func(g Finding) bool { // a wrong answer comes in each stage, but a race and a crash need their own fixes
			return f.Harm() == g.Harm() && f.Rival == g.Rival && (f.order() > 0 || f.kind() == g.kind())
		}
		if is(f) && !slices.ContainsFunc(list, same) {
			list = append(list, f)
		}
	}
	return list
}

// Worst is the first of its own failures, or else of those that it shares.
func (l Route) Worst() (f Finding, fails bool) {
	if all := append(l.OwnFailures(), l.Shared...); len(all) > 0 {
		return all[0], true
	}
	return f, false
}

// Heading says where and when the harm happens, and what it is. Of a pair, the route that lacks the lock comes first.
func (f Finding) Heading(route string) string {
	if f.Rival != "" && f.Rival == f.culprit {
		route, f.Rival = f.Rival, route
	}
	return route + ": " + f.InShort()
}

// IndexOf is the position of a route in Lines, for a link.
func (v Routes) IndexOf(title string) int {
	return slices.IndexFunc(v.Lines, func(l Route) bool { return l.Title == title })
}
