package stages

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
)

// unasked lists the questions that the user has not seen yet.
func (t *Test) unasked(questions []verdict.Question) []verdict.Question {
	return slices.DeleteFunc(slices.Clone(questions), func(q verdict.Question) bool { return slices.ContainsFunc(t.asked, q.Same) })
}

// wantsAnswer reports whether somebody can answer one of the questions, and was not asked yet.
func (t *Test) wantsAnswer(questions []verdict.Question) bool {
	return t.o.Answer != nil && slices.ContainsFunc(t.unasked(questions), func(q verdict.Question) bool { return len(q.Fixes) > 0 })
}

// show shows the new questions of the check.
func (t *Test) show(questions []verdict.Question) {
	questions = t.unasked(questions)
	if len(questions) > 0 && t.o.Asked != nil && !t.lacksOnlyLines() { // otherwise the check runs again
		t.asked = append(t.asked, questions...)
		t.o.Asked(questions)
	}
}

// mostRounds bounds how often the check begins again: an answer may lead to another question.
const mostRounds = 5

// ask lets the user answer the new questions of the check, and plans the test again with the answers.
func (t *Test) ask(ctx context.Context, questions []verdict.Question) (err error) {
	questions = t.unasked(questions)
	t.asked = append(t.asked, questions...)
	t.finished = finished{} // the answers change how they are judged
	if t.o.Target, err = t.o.Answer(ctx, questions); err != nil {
		return err
	}
	if t.rounds++; t.rounds == mostRounds {
		t.o.Answer = nil
	}
	return t.plan()
}
