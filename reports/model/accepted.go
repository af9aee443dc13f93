package model

import (
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// sinceAccepted names the harms that are new, and those that are gone, if the target file accepts any.
func sinceAccepted(accepted []result.Accepted, judged combined.Verdict) (lines []string) {
	if !slices.ContainsFunc(accepted, func(a result.Accepted) bool { return len(a.Harms) > 0 }) {
		return nil
	}
	describe := func(a result.Accepted) string {
		return wording.Sentence(": ", strings.Join(a.Routes, ", "), strings.Join(a.Pair, " with "), strings.Join(a.Harms, ", "))
	}
	for _, a := range judged.New {
		lines = append(lines, "New: "+describe(a))
	}
	for _, a := range judged.Gone {
		lines = append(lines, "Gone: "+describe(a)+". Remove that from accept.")
	}
	return lines
}

// newJudgedRow keeps the failures, the warnings and the accepted findings of a stage apart, which may be of the same checks.
func newJudgedRow(s combined.Stage, judged combined.StageVerdict, w contract.Words, folder string) StageRow {
	row := newStageRow(s, judged, w, folder)
	parts := []combined.StageVerdict{judged, judged, judged}
	for i := range parts {
		parts[i].Findings = slices.DeleteFunc(slices.Clone(judged.Findings), func(f combined.Finding) bool {
			return i != slices.Index([]bool{f.Accepted == "" && !f.Warning, f.Warning, true}, true)
		})
	}
	parts = slices.DeleteFunc(parts, func(part combined.StageVerdict) bool { return len(part.Findings) == 0 })
	if len(parts) < 2 || s.Run != nil { // a run has one finding for each check
		return row
	}
	row.Findings = nil
	for _, part := range parts {
		row.Findings = append(row.Findings, newStageRow(withOnly(s, part.Findings), part, w, folder).Findings...)
	}
	return row
}

// withOnly is a copy of a stage without the violations that are none of some findings.
func withOnly(s combined.Stage, findings []combined.Finding) combined.Stage {
	isOther := func(v schedule.Violation) bool {
		return !slices.ContainsFunc(findings, func(f combined.Finding) bool {
			return f.Invariant == v.Invariant && f.Harms == v.Harms && f.Pair == v.Pair && f.OfAnswer == v.OfAnswer
		})
	}
	filter := func(list *[]schedule.Violation) { *list = slices.DeleteFunc(slices.Clone(*list), isOther) }
	switch {
	case s.Orders != nil:
		r := *s.Orders
		s.Orders, r.Outcomes = &r, slices.Clone(r.Outcomes)
		if r.Schedule != nil {
			r.Schedule = new(*r.Schedule)
			filter(&r.Schedule.Outcome.Violated)
		}
		for i := range r.Outcomes {
			filter(&r.Outcomes[i].Outcome.Violated)
		}
		filter(&r.Afterwards)
	case s.Crashes != nil:
		r := *s.Crashes
		s.Crashes, r.Points = &r, slices.Clone(r.Points)
		for i := range r.Points {
			filter(&r.Points[i].Outcome.Violated)
		}
		filter(&r.Afterwards)
	case s.Varied != nil:
		s.Varied = new(*s.Varied)
		s.Varied.Tried = slices.DeleteFunc(slices.Clone(s.Varied.Tried), func(v verdict.Variation) bool {
			return v.Violation != nil && isOther(schedule.Violation{Invariant: v.Invariant, Harms: v.Violation.Harms})
		})
	}
	return s
}

// WordAccepted is the result of stages whose findings are all accepted.
const WordAccepted = "accepted"

// markAccepted keeps such stages from counting as passed, or as not tested.
func (l Route) markAccepted(cells []routeCell) {
	for _, row := range l.Own.Rows {
		cell := &cells[kindOfStage(row.Name)]
		if row.Word == WordAccepted && (cell.Status == result.NotJudged || cell.Status == result.Held) {
			*cell = routeCell{result.NotJudged, WordAccepted}
		}
	}
}
