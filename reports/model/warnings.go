package model

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// How all formats show a wrong answer beside right data.
const (
	WarningGlyph = "!"
	WordWarning  = "warning"
	WhyWarning   = "The data are right, and only the answer is wrong. --strict fails the test for it."
)

// Tolerated says why a violation does not fail its run; "" if it does.
func Tolerated(f verdict.Finding) string {
	switch {
	case f.Warning:
		return WhyWarning
	case f.Accepted != "":
		return "The target file accepts it: " + f.Accepted
	}
	return ""
}

// Tolerated is that of its worst finding.
func (m Mistake) Tolerated() string { return Tolerated(m.Finding) }

// areWarnings reports whether some checks of a stage have only warnings.
func areWarnings(findings []combined.Finding, checks []string) bool {
	return !slices.ContainsFunc(findings, func(f combined.Finding) bool { return slices.Contains(checks, f.Invariant) && !f.Warning })
}

// passedTitle is the title of a test that has passed, with or without findings.
func (v Test) passedTitle() string {
	warnings := len(Route{Own: &v}.Warnings())
	accepted := len(slices.DeleteFunc(slices.Clone(v.Findings), func(f Finding) bool { return f.Accepted == "" }))
	title := "No violation found"
	if warnings > 0 {
		title = "No harm found, but " + wording.CountOf(warnings, "warning", "warnings")
	}
	if accepted > 0 && warnings > 0 {
		return title + " and " + wording.CountOf(accepted, "accepted finding", "accepted findings")
	}
	if accepted > 0 {
		return title + ", except for " + wording.CountOf(accepted, "accepted finding", "accepted findings")
	}
	return title
}

// Warns reports whether the route has passed with a warning.
func (l Route) Warns() bool { return l.Status == result.Held && len(l.Warnings()) > 0 }

// Glyph is the mark of the route in a table.
func (l Route) Glyph() string {
	switch {
	case l.Own == nil:
		return wording.Glyphs[result.NotJudged]
	case l.Warns():
		return WarningGlyph
	}
	return wording.Glyphs[l.Status]
}

// markWarnings names the kinds of stages that have passed with a warning.
func (l Route) markWarnings(cells []routeCell) {
	for _, f := range l.Own.Findings {
		if cell := &cells[f.kind()]; f.Warning && cell.Status == result.Held {
			cell.Word = WordWarning
		}
	}
}
