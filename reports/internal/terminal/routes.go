package terminal

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/idemstorm/idemstorm/harness/combined"
	"github.com/idemstorm/idemstorm/harness/verdict"
	"github.com/idemstorm/idemstorm/reports/internal/model"
	"github.com/idemstorm/idemstorm/reports/internal/wording"
)

var statusStyles = map[verdict.Status]style{verdict.Held: green, verdict.Violated: red, verdict.Inconclusive: yellow}

// routesSummary has one line for each route, the worst finding of each that has failed, and the questions.
func routesSummary(v model.Routes, t Terminal, headline, last string) string {
	p := NewPrinter(t)
	printLines(v, p)
	for _, l := range v.Lines {
		if l.Status == verdict.Violated {
			p.Line("")
			if p.Worst(l); len(l.Own.Findings) > 1 {
				p.field("Also", wording.CountOf(len(l.Own.Findings)-1, "more finding", "more findings")+" in the report")
			}
		}
	}
	printQuestions(v, p)
	if p.Line(""); v.Exit == verdict.ExitHeld {
		for _, line := range v.Coverage[:v.Assumptions] {
			p.paragraph(faint, "", line)
		}
		if n := len(v.Coverage) - v.Assumptions; n > 0 {
			p.paragraph(faint, "", "The report lists "+wording.CountOf(n, "thing", "things")+" that the test did not check.")
		}
	}
	v.Stages, v.MoreTime = nil, v.DepthLine()
	return p.Text.String() + ending(v.Test, t, headline, last).Text.String()
}

// printQuestions writes those that the user can answer. Of the others, each route gets its first: the rest often follow
// from it.
func printQuestions(v model.Routes, p *Printer) {
	left, shown := 0, map[string]bool{}
	for _, group := range v.Review() {
		if route := strings.Join(group.Stages, ", "); len(group.Fixes) == 0 {
			if shown[route] {
				left++
				continue
			}
			shown[route] = true
		}
		p.Line("")
		p.group(group)
	}
	if left > 0 {
		p.Line("The report has " + wording.CountOf(left, "more question.", "more questions."))
	}
}

// printStages writes the stages that have run, route by route.
func printStages(v model.Routes, p *Printer) {
	for _, l := range v.Lines {
		if l.Own == nil {
			continue
		}
		p.Line(l.Title)
		for _, row := range l.Own.Rows {
			if row.NotRun == "" {
				p.stage(row)
			}
		}
		p.Line("")
	}
}

// addRoute adds the line of the only route of a test, and its findings.
func addRoute(v model.Test, s *Screenful) {
	l := model.Route{Route: combined.Route{Title: cmp.Or(v.Request, v.Name)}, Own: &v}
	findings := v.Findings
	if v.Exit == verdict.ExitViolated && len(findings) > 0 {
		l.Status, findings = verdict.Violated, findings[1:]
		l.Says = v.Findings[0].InShort()
		s.force(func(p *Printer) { p.Worst(l) })
	} else {
		s.force(func(p *Printer) { p.paragraph(exitStyle(v.Exit), v.Glyph+" ", l.Title+"  "+tried(l)) })
	}
	for i, f := range findings {
		sameHarm := func(g model.Finding) bool { return g.Title == f.Title && g.Accepted == f.Accepted }
		if f.Minor() && slices.ContainsFunc(v.Findings[:len(v.Findings)-len(findings)+i], sameHarm) {
			continue
		}
		if f.Accepted != "" {
			s.note(yellow, "Accepted: ", f.Title+": "+f.Accepted)
		} else {
			s.note(red, "✗ ", "Also "+f.InShort())
		}
	}
}

// tried says which kinds of stages have passed, and which have not.
func tried(l model.Route) string {
	kinds := map[verdict.Status][]string{}
	for i, cell := range l.NewCells() {
		if cell.Word != model.WordAccepted { // those findings follow
			kinds[cell.Status] = append(kinds[cell.Status], model.KindsOfStages[i].Column)
		}
	}
	part := func(label string, s verdict.Status) string {
		if len(kinds[s]) == 0 {
			return ""
		}
		return label + strings.Join(kinds[s], ", ")
	}
	return wording.Sentence("; ", part("passed: ", verdict.Held), part("open: ", verdict.Inconclusive), part("not tested: ", verdict.NotJudged))
}

func printLines(v model.Routes, p *Printer) {
	widest := 0
	for _, l := range v.Lines {
		widest = max(widest, utf8.RuneCountInString(l.Title))
	}
	widest = min(widest, p.Width/2)
	for _, l := range v.Lines {
		status := l.Status
		if l.Own == nil {
			status = verdict.NotJudged
		}
		head := fmt.Sprintf("%s %-*s  ", wording.Glyphs[status], widest, l.Title)
		p.Line(p.styleText(statusStyles[status], head) + wording.Cut(l.Says, max(p.Width-utf8.RuneCountInString(head), 20)))
	}
}

// Worst says once what happened, why, how to mend it, and how to run it again.
func (p *Printer) Worst(l model.Route) {
	f := l.Own.Findings[0]
	p.paragraph(red, "✗ ", l.Title+": "+l.Says)
	if f.Wrong == "" && !f.Counted {
		p.field("Expected", f.Expected)
		p.field("Found", f.Found)
	}
	if !strings.EqualFold(f.Wrong+".", f.Details()) {
		p.field("Details", f.Details())
	}
	p.field("Fault", f.Fault)
	p.list("Steps", f.Schedule.ConflictLines())
	p.log(f.Log[:min(len(f.Log), 1)])
	p.field(f.CauseLabel(), f.Cause)
	p.field("Or", model.OfferText(f.Offer))
	p.Command("  Run again    ", f.Reproduce)
}

// Details are all findings and questions of a route, for the files.
func Details(l model.Route) string {
	if l.Own == nil {
		return l.Says
	}
	return strings.TrimSpace(FindingsText(l.Own.Findings) + ReviewText(*l.Own))
}
