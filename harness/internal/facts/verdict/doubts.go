package verdict

import (
	"fmt"
	"slices"
	"strings"
)

// Doubts are the reasons why a result is inconclusive, in the two forms that results save.
type Doubts struct {
	Open      []string   // the text of each question, in the same order; then the reasons that have no type
	Questions []Question // the typed reasons
}

// Ask makes doubts of questions.
func Ask(questions ...Question) (d Doubts) {
	for _, q := range AddQuestions(nil, questions...) {
		d.Open, d.Questions = append(d.Open, q.String()), append(d.Questions, q)
	}
	return d
}

// All is each doubt as a question. One without a type is Unfinished.
func (d Doubts) All() []Question {
	untyped := d.Open[min(len(d.Questions), len(d.Open)):]
	return AddQuestions(nil, slices.Concat(d.Questions, AskEach(Unfinished, untyped...))...)
}

// Add returns the doubts with those that they do not have yet.
func (d Doubts) Add(more Doubts) Doubts { return Ask(slices.Concat(d.All(), more.All())...) }

// Without returns the doubts that are not settled.
func (d Doubts) Without(settled func(Question) bool) Doubts {
	return Ask(slices.DeleteFunc(d.All(), settled)...)
}

// Open lists all that keeps a run from passing, apart from its violations.
func (v Verdict) Open() []Question {
	var all []Question
	if v.Interrupted {
		all = AskEach(Interrupted, "the run was interrupted: only the requests recorded until then were judged")
	}
	all = AddQuestions(all, slices.Concat(AskEach(Unfinished, v.Doubts...), v.Questions)...)
	add := func(kind QuestionKind, what, why string) {
		all = AddQuestions(all, Question{Kind: kind, Text: strings.TrimSuffix(what+": "+why, ": ")})
	}
	if v.count(Held)+v.count(Violated) == 0 {
		add(Unfinished, "no invariant could be judged", "")
	}
	for _, f := range v.Findings {
		if f.Status == Inconclusive && (!f.Asked || len(v.Questions) == 0) {
			add(Unfinished, f.Invariant+" could not be judged", f.Why)
		}
	}
	for _, g := range v.Gates {
		switch g.Status {
		case Violated:
			add(TooSlow, "gate "+g.Name+" failed", g.failure())
		case Inconclusive:
			add(Unfinished, "gate "+g.Name+" could not be judged", g.Why)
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
