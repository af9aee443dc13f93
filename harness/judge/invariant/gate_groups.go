package invariant

import (
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// The groups that belong to no endpoint, beside stats.All.
const (
	Undisturbed = "undisturbed" // the answered attempts that no fault or hold of the harness has touched
	groupLost   = "lost"        // the attempts without an answer
)

var generalGroups = []string{stats.All, Undisturbed, groupLost}

// gateGroup is the group of a gate: a name such as "all", a route, or a route and an answer.
type gateGroup struct {
	name   string
	route  string
	answer contract.Answer
}

func parseGroup(name string) gateGroup {
	route, answer := SplitGroup(name)
	return gateGroup{name, route, answer}
}

// SplitGroup returns the route and the answer of a group such as "order fresh". A group such as "all" has neither.
func SplitGroup(name string) (route string, answer contract.Answer) {
	if slices.Contains(generalGroups, name) {
		return "", contract.AnswerUnknown
	}
	route, word, _ := strings.Cut(name, " ")
	return route, contract.Answer(word)
}

// has reports whether an attempt belongs to the group.
func (g gateGroup) has(s gateSample) bool {
	switch {
	case g.name == groupLost:
		return s.outcome == history.Lost
	case s.outcome != history.Returned:
		return false
	case g.name == Undisturbed:
		return !s.disturbed
	}
	return g.name == stats.All || s.route == g.route && (s.answer == g.answer || g.answer == "")
}

// expectsSuccess reports whether an attempt to a route would have been in the group if it had been executed.
func (g gateGroup) expectsSuccess(route string) bool {
	if g.route == "" {
		return g.name != groupLost
	}
	return g.route == route && (g.answer == "" || g.answer == contract.AnswerFresh || g.answer == contract.AnswerDone)
}

// CheckGroup refuses a group that no attempt can have under a contract; the error begins with the field's name.
func (g Gate) CheckGroup(c contract.Contract) error {
	var routes []string
	for _, r := range c.Routes {
		routes = append(routes, r.ID)
	}
	answers := answersOf(c)
	route, answer := SplitGroup(g.Group)
	// An answer is unclear only by its body, so no rule of the contract names it.
	knownAnswer := slices.Contains(answers, answer) || answer == contract.AnswerUnclear || answer == ""
	if slices.Contains(generalGroups, g.Group) || slices.Contains(routes, route) && knownAnswer {
		return nil
	}

	// The list spells out the groups of one route.
	if !slices.Contains(routes, route) && len(routes) > 0 {
		route = routes[0]
	}
	groups := slices.Clone(generalGroups)
	for _, a := range answers {
		groups = append(groups, route+" "+string(a))
	}
	list := strings.Join(groups, ", ")
	if others := slices.DeleteFunc(routes, func(r string) bool { return r == route }); len(others) > 0 {
		list += fmt.Sprintf("; in place of %s also %s", route, strings.Join(others, ", "))
	}
	return fmt.Errorf("group: %q is no group of this service; write one of %s", g.Group, list)
}

// answersOf lists the answers that a contract tells apart, each once.
func answersOf(c contract.Contract) []contract.Answer {
	var list []contract.Answer
	for _, rule := range c.Answers {
		list = append(list, rule.Answer)
	}
	if len(c.Meanings.TryAgain) > 0 {
		list = append(list, contract.AnswerTryAgain)
	}
	slices.Sort(list)
	return slices.Compact(list)
}
