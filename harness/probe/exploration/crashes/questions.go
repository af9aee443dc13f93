package crashes

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/provider/mailbox"
)

// askedAboutCalls lists the texts of the questions that ask what a fault may do to a mail or a call.
func askedAboutCalls(questions []result.Question) (texts []string) {
	for _, q := range questions {
		if slices.ContainsFunc(q.Fixes, func(f result.Fix) bool { return f.Field == "mail" || f.Field == "calls" }) {
			texts = append(texts, q.Text)
		}
	}
	return texts
}

// explainCalls adds the fault and the line of code to each question that a crash point has raised about a mail or a call.
func explainCalls(r schedule.CrashResult) verdict.Doubts {
	questions := r.Doubts().All()
	explained := false
	for i, q := range questions {
		if p, found := pointBehind(r, q); found {
			questions[i].Text += " " + describeStrike(r.Steps[:p.Step], p, mailbox.IsMail(q.Place))
			explained = true
		}
	}
	if !explained {
		return r.Doubts()
	}
	return verdict.Ask(questions...)
}

// pointBehind prefers a fault at a call, whose line is the one to mend, and then one that needs no crash.
func pointBehind(r schedule.CrashResult, q result.Question) (p schedule.CrashPoint, found bool) {
	points := slices.DeleteFunc(slices.Clone(r.Points), func(p schedule.CrashPoint) bool {
		return !slices.Contains(p.Outcome.Asked, q.Text) || p.Step < 1 || p.Step > len(r.Steps)
	})
	if len(points) == 0 {
		return p, false
	}
	rank := func(p schedule.CrashPoint) int {
		atCall, kills := r.Steps[p.Step-1].Store == schedule.HTTP, isKill(p.Fault)
		return slices.Index([]bool{atCall && !kills, atCall, !kills, true}, true)
	}
	return slices.MinFunc(points, func(a, b schedule.CrashPoint) int { return rank(a) - rank(b) }), true
}

// describeStrike is such as "The fault at server.js:52: the mail server fails and does nothing." steps end with the
// struck one.
func describeStrike(steps []schedule.Step, p schedule.CrashPoint, isMail bool) string {
	const called = "the service that is called"
	struck, story := steps[len(steps)-1], cmp.Or(p.Story, p.Fault)
	if struck.Store == schedule.HTTP {
		story = strings.NewReplacer("the database", called, "the statement", "the call").Replace(story)
	}
	if isMail && strings.HasPrefix(struck.Form, mailbox.Method+" ") {
		story = strings.NewReplacer(called+" answers 503", "the mail server fails", called, "the mail server", "the call", "the mail").Replace(story)
	}
	return fmt.Sprintf("The fault at %s: %s.", placeOfLast(steps), story)
}

// placeOfLast is the line of the last step. If that is not known, it is the step and the nearest line before it.
func placeOfLast(steps []schedule.Step) string {
	last := steps[len(steps)-1]
	if s := last.Source; s != nil {
		return fmt.Sprintf("%s:%d", s.File, s.Line)
	}
	place := fmt.Sprintf("step %d (%.60s)", len(steps), schedule.OneLine(cmp.Or(last.SQL, "the commit")))
	for _, earlier := range slices.Backward(steps) {
		if s := earlier.Source; s != nil && earlier.Actor == last.Actor {
			return fmt.Sprintf("%s, after %s:%d", place, s.File, s.Line)
		}
	}
	return place
}
