package model

import (
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
)

// This file joins the questions about the changes of one event, such as a job that never ran.

// event is something that has happened to several changes at once.
type event struct {
	text  string // with the number of the changes
	check string // that fails if they are work
}

// events are listed by the owner that package decide gives to their questions.
var events = map[string]event{
	"lost changes":    {"%d changes are missing, and may be lost work.", "acked-durable"},
	"doubled changes": {"%d changes were made too often, and may be doubled work.", "at-most-once"},
}

// sameEvent reports whether two questions are about one event. In a test of several routes, Stages has the routes.
func sameEvent(a, b combined.Question) bool {
	_, isEvent := events[a.Owner]
	return isEvent && a.Owner == b.Owner && slices.Equal(a.Stages, b.Stages)
}

// joinEvent makes one question of several. A sentence with which all of them begin or end is said once.
func joinEvent(all []combined.Question) QuestionGroup {
	g := QuestionGroup{Question: all[0], Places: []string{all[0].Place}}
	if len(all) == 1 {
		return g
	}
	route := StageNames(g.Stages) + ": " // see NewRoutes
	if !strings.HasPrefix(g.Text, route) {
		route = ""
	}
	g.Fixes, g.Places = nil, nil
	for _, q := range all {
		g.Changes, g.Places = append(g.Changes, strings.TrimPrefix(q.Text, route)), append(g.Places, q.Place)
		for _, f := range q.Fixes {
			g.Fixes = addToList(g.Fixes, f)
		}
	}
	opening, ending := sharedOpening(g.Changes), sharedEnding(g.Changes)
	for i := range g.Changes {
		g.Changes[i] = strings.TrimSuffix(strings.TrimPrefix(g.Changes[i], opening), ending)
	}
	g.Text = route + opening + fmt.Sprintf(events[g.Owner].text, len(all)) + strings.Replace(ending, "that change", "each change", 1)
	return g
}

// sharedOpening is the first sentence of all texts, with the space after it; "" if they begin differently.
func sharedOpening(texts []string) string {
	first, _, _ := strings.Cut(texts[0], ". ")
	if slices.ContainsFunc(texts, func(text string) bool { return !strings.HasPrefix(text, first+". ") }) {
		return ""
	}
	return first + ". "
}

// sharedEnding is the longest run of sentences with which all texts end, with the space before it.
func sharedEnding(texts []string) string {
	for rest := texts[0]; ; {
		_, after, found := strings.Cut(rest, ". ")
		if !found {
			return ""
		}
		if !slices.ContainsFunc(texts, func(text string) bool { return !strings.HasSuffix(text, ". "+after) }) {
			return " " + after
		}
		rest = after
	}
}

// addToList adds a line to some others. If one of them writes the same list, that line gets the value.
func addToList(lines []result.Fix, f result.Fix) []result.Fix {
	at := slices.IndexFunc(lines, func(old result.Fix) bool { return old.List && old.Field == f.Field })
	if at < 0 {
		return append(lines, f)
	}
	lines[at].Value += ", " + f.Value
	return lines
}

// ExplainedBy reports whether a stage that asks the question has also found such an event, as a failure.
func (g QuestionGroup) ExplainedBy(findings []Finding) bool {
	return slices.ContainsFunc(findings, func(f Finding) bool {
		return f.Fails() && f.Checks[0] == events[g.Owner].check && slices.Contains(g.Stages, f.Stages[0])
	})
}
