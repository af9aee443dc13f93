package model

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// A short test runs some stages in two parts each. This file joins those parts.

// repeatsOtherPart reports whether a finding adds nothing to one of the other part of its stage.
func (f Finding) repeatsOtherPart(g Finding) bool {
	stage := f.Stages[0]
	if slices.Contains(g.Stages, stage) || combined.Whole(stage) != combined.Whole(g.Stages[0]) {
		return false
	}
	isNew := func(check string) bool { return !slices.Contains(g.Checks, check) }
	sameMistake := f.mistake == g.mistake || f.mistake == "" || g.mistake == ""
	return sameMistake && f.Checks[0] == g.Checks[0] && !slices.ContainsFunc(f.Checks, isNew) && f.harms == g.harms && f.standsLike(g)
}

// addOfPart adds a finding, unless the other part of its stage has it too.
func addOfPart(list []Finding, f Finding) []Finding {
	at := slices.IndexFunc(list, f.repeatsOtherPart)
	if at < 0 {
		return append(list, f)
	}
	known := list[at]
	if known.mistake == "" && f.mistake != "" { // it explains more
		list[at] = f
		list[at].Checks = known.Checks
	}
	list[at].Stages = schedule.AddNew(slices.Clone(known.Stages), f.Stages...)
	return list
}

// WholeRows has one row for both parts of a stage. So a CI server follows a finding from one part to the other.
func (v Test) WholeRows() (rows []StageRow) {
	for _, row := range v.Rows {
		whole := combined.Whole(row.Name)
		at := slices.IndexFunc(rows, func(first StageRow) bool { return first.Name == whole })
		if whole == row.Name || at < 0 {
			rows = append(rows, row)
		} else {
			rows[at] = rows[at].with(row)
		}
	}
	return rows
}

// with adds the second part of a stage. The worse part gives the result.
func (r StageRow) with(second StageRow) StageRow {
	if second.weight() > r.weight() {
		r.Status, r.Word = second.Status, second.Word
	}
	if second.NotRun != "" && second.NotRun != r.NotRun {
		r.NotRun = wording.Sentence("; ", r.NotRun, second.Name+": "+second.NotRun)
	}
	r.Took += second.Took
	r.Questions = result.AddQuestions(slices.Clone(r.Questions), second.Questions...)
	r.Findings = slices.Clone(r.Findings)
	for _, f := range second.Findings {
		r.Findings = addOfPart(r.Findings, f)
	}
	return r
}

// weight is the higher, the less a part lets its stage pass.
func (r StageRow) weight() int {
	weight := int(tierEmpty - r.standing())
	if r.Status == result.Inconclusive || r.Status == result.Violated { // it comes before a part that has not begun
		weight++
	}
	return weight
}
