package verdict

import (
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/result"
)

// Doubts are the reasons why a result is inconclusive, in the two forms that results save.
type Doubts struct {
	Open      []string          // the text of each question, in the same order; then the reasons that have no type
	Questions []result.Question // the typed reasons
}

// Ask makes doubts of questions.
func Ask(questions ...result.Question) (d Doubts) {
	for _, q := range result.AddQuestions(nil, questions...) {
		d.Open, d.Questions = append(d.Open, q.String()), append(d.Questions, q)
	}
	return d
}

// All is each doubt as a question. One without a type is Unfinished.
func (d Doubts) All() []result.Question {
	untyped := d.Open[min(len(d.Questions), len(d.Open)):]
	return result.AddQuestions(nil, slices.Concat(d.Questions, result.AskEach(result.Unfinished, untyped...))...)
}

// Add returns the doubts with those that they do not have yet.
func (d Doubts) Add(more Doubts) Doubts { return Ask(slices.Concat(d.All(), more.All())...) }

// Without returns the doubts that are not settled.
func (d Doubts) Without(settled func(result.Question) bool) Doubts {
	return Ask(slices.DeleteFunc(d.All(), settled)...)
}

// Open lists all that keeps a run from passing, apart from its violations.
func (v Verdict) Open() []result.Question {
	var all []result.Question
	if v.Interrupted {
		all = result.AskEach(result.Interrupted, "the run was interrupted: only the requests recorded until then were judged")
	}
	all = result.AddQuestions(all, slices.Concat(result.AskEach(result.Unfinished, v.Doubts...), v.Questions)...)
	add := func(kind result.QuestionKind, what, why string) {
		all = result.AddQuestions(all, result.Question{Kind: kind, Text: strings.TrimSuffix(what+": "+why, ": ")})
	}
	if v.count(result.Held)+v.count(result.Violated) == 0 {
		add(result.Unfinished, "no invariant could be judged", "")
	}
	for _, f := range v.Findings {
		if f.Status == result.Inconclusive && (!f.Asked || len(v.Questions) == 0) {
			add(result.Unfinished, f.Invariant+" could not be judged", f.Why)
		}
	}
	for _, g := range v.Gates {
		switch g.Status {
		case result.Violated:
			add(result.TooSlow, "gate "+g.Name+" failed", g.failure())
		case result.Inconclusive:
			add(result.Unfinished, "gate "+g.Name+" could not be judged", g.Why)
		}
	}
	return all
}

// failure says by how much a gate has failed.
func (g Gate) failure() string {
	switch {
	case g.Errors != nil:
		return fmt.Sprintf("%d of %d requests, and the limit is %.6g %%", g.Errors.Count, g.Samples, 100*g.Errors.Limit)
	case g.Value == 0:
		return g.Why
	}
	return g.Value.String() + ", and the limit is " + g.Limit.String()
}
