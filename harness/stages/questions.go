package stages

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
)

// dialog has the questions that the user has seen. It gives their answers to the set-up.
type dialog struct {
	setup  *setup
	asked  []result.Question
	rounds int // how often the user has answered

	offersNothing bool // it is for a route whose worker the set-up of the whole test has not found
}

// mayAsk reports whether somebody can answer.
func (d *dialog) mayAsk() bool { return d.setup.o.Answer != nil && d.rounds < mostRounds }

// unasked lists the questions that the user has not seen yet.
func (d *dialog) unasked(questions []result.Question) []result.Question {
	return slices.DeleteFunc(slices.Clone(questions), func(q result.Question) bool { return slices.ContainsFunc(d.asked, q.Same) })
}

// wantsAnswer reports whether somebody can answer one of the questions, and was not asked yet.
func (d *dialog) wantsAnswer(questions []result.Question) bool {
	return d.mayAsk() && slices.ContainsFunc(d.unasked(questions), func(q result.Question) bool { return len(q.Fixes) > 0 })
}

// show shows the new questions of the check.
func (d *dialog) show(questions []result.Question) {
	questions = d.unasked(questions)
	if len(questions) > 0 && d.setup.o.Asked != nil && !lacksOnlyLines(d.setup.o.Target) { // otherwise the check runs again
		d.asked = append(d.asked, questions...)
		d.setup.o.Asked(questions)
	}
}

// mostRounds bounds how often the check begins again: an answer may lead to another question.
const mostRounds = 5

// ask lets the user answer the new questions of the check, and plans the test again with the answers.
func (d *dialog) ask(ctx context.Context, questions []result.Question) (err error) {
	s := d.setup
	questions = d.unasked(questions)
	d.asked = append(d.asked, questions...)
	s.plan.finished = finished{} // the answers change how they are judged
	if s.o.Target, err = s.o.Answer(ctx, questions); err != nil {
		return err
	}
	d.rounds++
	return s.replan()
}

// tellQuestions shows the questions of a stage while the test goes on. Their answers come with the verdict.
func (d *dialog) tellQuestions(turn *turn) {
	for _, q := range (combined.Result{Stages: []combined.Stage{turn.Stage}}).Judge().Questions {
		if len(q.Fixes) > 0 && turn.exit != verdict.ExitViolated && len(d.unasked([]result.Question{q.Question})) > 0 {
			seen, _, _ := strings.Cut(q.Text, ". ")
			if q.Kind == result.FailsOpen { // the line begins with the route
				seen = strings.Replace(seen, q.Place, "It", 1) + "."
			}
			d.setup.plan.shared.TellOnce("question "+cmp.Or(q.Owner, q.Place, q.Text), "Question: "+seen)
		}
	}
	if r, of := d.setup.route, d.setup.o.Target; r != nil && len(turn.Repeats) > 0 && !r.of.In(of.MayRepeat) && !r.of.In(of.Untested) {
		d.setup.plan.shared.TellOnce("question repeats", "Question: It has no key, and does its work again when a request is repeated.")
	}
}
