package reports

import (
	"cmp"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/idemstorm/idemstorm/harness/combined"

	"github.com/idemstorm/idemstorm/harness/verdict"
)

var statusStyles = map[verdict.Status]style{verdict.Held: green, verdict.Violated: red, verdict.Inconclusive: yellow}

// summary has one line for each route, the worst finding of each that has failed, and the questions.
func (v routesView) summary(t Terminal, headline, last string) string {
	p := t.printer()
	v.printLines(p)
	for _, l := range v.Lines {
		if l.Status == verdict.Violated {
			p.line("")
			if p.worst(l); len(l.Own.Findings) > 1 {
				p.field("Also", countOf(len(l.Own.Findings)-1, "more finding", "more findings")+" in the report")
			}
		}
	}
	v.printQuestions(p)
	if p.line(""); v.Exit == verdict.ExitHeld {
		for _, line := range v.Coverage[:v.assumptions] {
			p.paragraph(faint, "", line)
		}
		if n := len(v.Coverage) - v.assumptions; n > 0 {
			p.paragraph(faint, "", "The report lists "+countOf(n, "thing", "things")+" that the test did not check.")
		}
	}
	v.Stages, v.MoreTime = nil, v.depthLine()
	return p.text.String() + v.ending(t, headline, last).text.String()
}

// printQuestions writes those that the user can answer. Of the others, each route gets its first: the rest often follow
// from it.
func (v routesView) printQuestions(p *printer) {
	left, shown := 0, map[string]bool{}
	for _, group := range v.Review() {
		if route := strings.Join(group.Stages, ", "); len(group.Fixes) == 0 {
			if shown[route] {
				left++
				continue
			}
			shown[route] = true
		}
		p.line("")
		p.group(group)
	}
	if left > 0 {
		p.line("The report has " + countOf(left, "more question.", "more questions."))
	}
}

// printStages writes the stages that have run, route by route.
func (v routesView) printStages(p *printer) {
	for _, l := range v.Lines {
		if l.Own == nil {
			continue
		}
		p.line(l.Title)
		for _, row := range l.Own.Rows {
			if row.NotRun == "" {
				p.stage(row)
			}
		}
		p.line("")
	}
}

// addRoute adds the line of the only route of a test, and its findings.
func (v combinedView) addRoute(s *screenful) {
	l := routeLine{Route: combined.Route{Title: cmp.Or(v.Request, v.Name)}, Own: &v}
	findings := v.Findings
	if v.Exit == verdict.ExitViolated && len(findings) > 0 {
		l.Status, findings = verdict.Violated, findings[1:]
		l.Says = v.Findings[0].inShort()
		s.force(func(p *printer) { p.worst(l) })
	} else {
		s.force(func(p *printer) { p.paragraph(exitStyle(v.Exit), v.Glyph+" ", l.Title+"  "+l.tried()) })
	}
	for _, f := range findings {
		if f.Accepted != "" {
			s.note(yellow, "Accepted: ", f.Title+": "+f.Accepted)
		} else {
			s.note(red, "✗ ", "Also "+f.inShort())
		}
	}
}

// tried says which kinds of stages have passed, and which have not.
func (l routeLine) tried() string {
	kinds := map[verdict.Status][]string{}
	for i, cell := range l.newCells() {
		kinds[cell.Status] = append(kinds[cell.Status], kindsOfStages[i].column)
	}
	part := func(label string, s verdict.Status) string {
		if len(kinds[s]) == 0 {
			return ""
		}
		return label + strings.Join(kinds[s], ", ")
	}
	return sentence("; ", part("passed: ", verdict.Held), part("open: ", verdict.Inconclusive), part("not tested: ", verdict.NotJudged))
}

func (v routesView) printLines(p *printer) {
	widest := 0
	for _, l := range v.Lines {
		widest = max(widest, utf8.RuneCountInString(l.Title))
	}
	widest = min(widest, p.width/2)
	for _, l := range v.Lines {
		status := l.Status
		if l.Own == nil {
			status = verdict.NotJudged
		}
		head := fmt.Sprintf("%s %-*s  ", glyphs[status], widest, l.Title)
		p.line(p.styleText(statusStyles[status], head) + cut(l.Says, max(p.width-utf8.RuneCountInString(head), 20)))
	}
}

// worst says once what happened, why, how to mend it, and how to run it again.
func (p *printer) worst(l routeLine) {
	f := l.Own.Findings[0]
	p.paragraph(red, "✗ ", l.Title+": "+l.Says)
	if f.wrong == "" && !f.counted {
		p.field("Expected", f.Expected)
		p.field("Found", f.Found)
	}
	if !strings.EqualFold(f.wrong+".", f.Details()) {
		p.field("Details", f.Details())
	}
	p.field("Fault", f.Fault)
	p.list("Steps", f.Schedule.conflictLines())
	p.log(f.Log[:min(len(f.Log), 1)])
	p.field(f.CauseLabel(), f.Cause)
	p.field("Or", offerText(f.Offer))
	p.command("  Run again    ", f.Reproduce)
}

// details are all findings and questions of a route, for the files.
func (l routeLine) details() string {
	if l.Own == nil {
		return l.Says
	}
	return strings.TrimSpace(findingsText(l.Own.Findings) + l.Own.reviewText())
}
