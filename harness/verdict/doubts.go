package verdict

import (
	"slices"
	"strings"
)

// Doubts are the reasons why a result is inconclusive, in the two forms that results save.
type Doubts struct {
	Open      []string   // each reason as text
	Questions []Question // those of Open that are typed
}

// Ask makes doubts of questions.
func Ask(questions ...Question) (d Doubts) {
	for _, q := range AddQuestions(nil, questions...) {
		d.Open, d.Questions = append(d.Open, q.String()), append(d.Questions, q)
	}
	return d
}

// typed is the question of a line of Open, which Ask saves in both forms.
func (d Doubts) typed(line string) (q Question, found bool) {
	if i := slices.IndexFunc(d.Questions, func(q Question) bool { return q.String() == line }); i >= 0 {
		return d.Questions[i], true
	}
	return Question{Kind: Unfinished, Text: line}, false
}

// All is each doubt as a question. One without a type is Unfinished.
func (d Doubts) All() (all []Question) {
	for _, line := range d.Open {
		q, _ := d.typed(line)
		all = AddQuestions(all, q)
	}
	return AddQuestions(all, d.Questions...)
}

// Add returns the doubts with those that they do not have yet.
func (d Doubts) Add(more Doubts) Doubts {
	known := d.All()
	for _, line := range more.Open {
		if q, _ := more.typed(line); !slices.Contains(d.Open, line) && !slices.ContainsFunc(known, q.Same) {
			d.Open = append(slices.Clip(d.Open), line)
		}
	}
	d.Questions = AddQuestions(d.Questions, more.Questions...)
	return d
}

// Without returns the doubts without some of the typed ones.
func (d Doubts) Without(settled func(Question) bool) Doubts {
	return Doubts{
		Open: slices.DeleteFunc(slices.Clone(d.Open), func(line string) bool {
			q, found := d.typed(line)
			return found && settled(q)
		}),
		Questions: slices.DeleteFunc(slices.Clone(d.Questions), settled),
	}
}

// Open lists all that keeps a run from passing, apart from its violations.
func (v Verdict) Open() []Question {
	var all []Question
	if v.Interrupted {
		all = AskEach(Interrupted, "the run was interrupted: only the requests recorded until then were judged")
	}
	all = AddQuestions(all, Doubts{v.Doubts, v.Questions}.All()...)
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
			add(TooSlow, "gate "+g.Name+" failed", g.Value.String()+", and the limit is "+g.Limit.String())
		case Inconclusive:
			add(Unfinished, "gate "+g.Name+" could not be judged", g.Why)
		}
	}
	return all
}
