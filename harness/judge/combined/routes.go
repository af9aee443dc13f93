package combined

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
)

// Route is one of several routes of a test.
type Route struct {
	Name    string `json:"name"`              // as the target file and --route name it
	Title   string `json:"title"`             // for people, such as POST /invoices/{id}/pay
	Request string `json:"request,omitempty"` // the one that was tested, with its body
	Folder  string `json:"folder,omitempty"`  // has the folders of its stages; "" is that of the test
	Field   string `json:"field,omitempty"`   // of the target file, below which it has its settings

	KeyHeader string `json:"key_header,omitempty"` // in which its recorded request has a key

	Equal      int    `json:"equal,omitempty"`       // further recorded requests that were seen to do the same
	EqualNames string `json:"equal_names,omitempty"` // of those that have another type or path, with "; " between them

	NotTested string `json:"not_tested,omitempty"` // why it has no stages
	Needless  bool   `json:"needless,omitempty"`   // then: the verdict does not need it
	Succeeded bool   `json:"succeeded,omitempty"`  // then: a limit of the recording is the reason, and no refusal
}

// RouteVerdict is the judgement of one route.
type RouteVerdict struct {
	Name    string        `json:"name"`
	Status  result.Status `json:"status"`            // not judged if the verdict does not need it
	Repeats []string      `json:"repeats,omitempty"` // see Stage
	Duties  []duty.Duty   `json:"duties,omitempty"`
}

// Of is the result of one route by itself.
func (r Result) Of(route Route) Result {
	r.Routes, r.Request = nil, route.Title
	all := r.Stages
	r.Stages = nil
	for i := range all {
		if all[i].Route == route.Name {
			r.Stages = append(r.Stages, all[i])
		}
	}
	r.Accept = AcceptedAt(r.Accept, route)
	return r
}

// In reports whether a list names the route. POST /graphql also stands for each of its operations, such as
// POST /graphql refund.
func (r Route) In(names []string) bool {
	return slices.ContainsFunc(names, func(name string) bool {
		return r.isNamed(name) || r.Field != "endpoints" && strings.Contains(name, " /") && strings.HasPrefix(r.Name, name+" ")
	})
}

// Own turns a line about the answers of a service into one about those of the route.
func (r Route) Own(f result.Fix) result.Fix {
	if f.Field == "contract" {
		f.Field, f.Value = r.Field, fmt.Sprintf("{%q: {contract: %s}}", r.Name, f.Value)
	}
	return f
}

// judgeRoutes joins the verdicts of the routes. Its questions list routes in place of stages.
func (r Result) judgeRoutes() Verdict {
	v := Verdict{Complete: true, Unnamed: r.Network.Unnamed}
	var repeating, untested []Route
	tested := r.InOtherShards > 0
	rivals := r.inFailedPairs()
	for _, route := range r.Routes {
		own, judged := r.Of(route), RouteVerdict{Name: route.Name}
		part := own.judgeStages()
		v.Stages = append(v.Stages, part.Stages...)
		if slices.Contains(rivals, route.Title) && !route.In(r.Declined) {
			part.Exit = verdict.ExitViolated
		}
		switch {
		case route.Needless, route.In(r.Declined) && part.Exit != verdict.ExitViolated:
		case route.NotTested != "":
			judged.Status, untested = result.Inconclusive, append(untested, route)
		default:
			v.add(route, part)
			judged.Duties = part.Duties
			judged.Status, judged.Repeats = statusOfExit[part.Exit], own.Stages[0].Repeats
			if tested = true; len(judged.Repeats) > 0 && !route.In(r.MayRepeat) {
				if repeating = append(repeating, route); judged.Status == result.Held {
					judged.Status = result.Inconclusive
				}
			}
		}
		v.Routes = append(v.Routes, judged)
	}
	v.askAboutRoutes(r.Routes, repeating, untested)
	v.Exit = result.Outcome{Findings: v.Findings, Coverage: result.Coverage{Tested: tested, Partial: len(v.Questions) > 0}}.Exit()
	return v
}

// inFailedPairs lists both routes of each pair that has failed. Only the test of one of them races it.
func (r Result) inFailedPairs() (titles []string) {
	for _, route := range r.Routes {
		for _, f := range r.Of(route).judgeStages().Findings {
			if result.Fails(f) {
				titles = append(titles, result.SplitNames(f.Pair)...)
			}
		}
	}
	return titles
}

var statusOfExit = map[int]result.Status{
	verdict.ExitHeld: result.Held, verdict.ExitViolated: result.Violated, verdict.ExitInconclusive: result.Inconclusive,
}

func (v *Verdict) add(route Route, part Verdict) {
	for _, f := range part.Findings {
		f.Route = route.Name
		v.Findings = append(v.Findings, f)
	}
	for _, q := range part.Questions {
		if part.Exit == verdict.ExitViolated { // the finding may explain it
			break
		}
		if slices.ContainsFunc(q.Fixes, func(f result.Fix) bool { return f != route.Own(f) }) {
			q.Place, q.Owner, q.Fixes = route.Title+" "+q.Place, route.Title, slices.Clone(q.Fixes)
			q.Text = route.Title + ": " + q.Text
			for i, f := range q.Fixes {
				q.Fixes[i] = route.Own(f)
			}
		}
		v.ask(route.Title, q.Question)
	}
	v.Complete, v.Ledger = v.Complete && part.Complete, v.Ledger.Add(part.Ledger...)
	v.Assumed, v.NotChecked = schedule.AddNew(v.Assumed, part.Assumed...), schedule.AddNew(v.NotChecked, part.NotChecked...)
}

// askAboutRoutes asks once about all routes of each kind. No run can show what a team means, so no line is recommended.
func (v *Verdict) askAboutRoutes(all, repeating, untested []Route) {
	line := func(when, field string, routes []Route) result.Fix {
		var names []string
		for _, route := range routes {
			names = append(names, strconv.Quote(route.Name))
		}
		return result.Fix{If: when, Field: field, Value: strings.Join(names, ", "), List: true}
	}
	some := func(routes []Route, one, many string) string {
		if len(routes) == 1 {
			return routes[0].Title + " " + one
		}
		return fmt.Sprintf("%d routes %s", len(routes), many)
	}
	if len(repeating) > 0 {
		v.Questions = append(v.Questions, Question{Question: result.Question{
			Kind: result.Repeating, Text: some(repeating, "has no key, and does its", "have no key, and do their") +
				" work again when a request is repeated." + aboutKeyOfOthers(all, repeating[0]),
			Fixes: []result.Fix{
				line("that is meant", result.FieldMayRepeat, repeating),
				line("a retry must be safe", "must_not_repeat", repeating),
			},
		}})
	}
	if len(untested) > 0 {
		v.Questions = append(v.Questions, Question{Question: result.Question{
			Kind: result.UntestedRoute, Text: some(untested, "was", "were") + " not tested." + aboutUntested(untested),
			Fixes: []result.Fix{line("no verdict is needed", result.FieldUntested, untested)},
		}})
	}
}

// aboutKeyOfOthers says how to send the key of another route, which the recorded requests may only have left out.
func aboutKeyOfOthers(all []Route, keyless Route) string {
	at := slices.IndexFunc(all, func(r Route) bool { return r.KeyHeader != "" })
	if at < 0 {
		return ""
	}
	return fmt.Sprintf(" %s was sent with the header %s. To test another route with it, write %s: {%q: {key: {in: header, header: %[2]s}}}.",
		all[at].Title, all[at].KeyHeader, keyless.Field, keyless.Name)
}

// aboutUntested says what to do, unless a route was left out although its request has succeeded.
func aboutUntested(routes []Route) string {
	if slices.ContainsFunc(routes, func(r Route) bool { return r.Succeeded }) {
		return " The list of routes says why."
	}
	return " Let the command send a request that succeeds."
}
