package reports

import (
	"fmt"
	"strings"
	"unicode/utf8"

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
			l.printWorst(p)
		}
	}
	for _, group := range v.Review() {
		p.line("")
		group.print(p)
	}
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

// printWorst says once what happened, why, how to mend it, and how to run it again.
func (l routeLine) printWorst(p *printer) {
	f := l.Own.Findings[0]
	p.paragraph(red, "✗ ", l.Title+": "+l.Says)
	p.field("Details", f.Details())
	p.field("Fault", f.Fault)
	p.list("Steps", f.Schedule.conflictLines())
	p.log(f.Log[:min(len(f.Log), 1)])
	p.field(f.CauseLabel(), f.Cause)
	p.field("Or", offerText(f.Offer))
	if more := len(l.Own.Findings) - 1; more > 0 {
		p.field("Also", countOf(more, "more finding", "more findings")+" in the report")
	}
	p.command("  Run again    ", f.Reproduce)
}

// details are all findings and questions of a route, for the files.
func (l routeLine) details() string {
	if l.Own == nil {
		return l.Says
	}
	return strings.TrimSpace(findingsText(l.Own.Findings) + l.Own.reviewText())
}
