package terminal

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/wording"
)

var statusStyles = map[result.Status]style{result.Held: green, result.Violated: red, result.Inconclusive: yellow}

// routesSummary has one line for each route, the worst finding of each that has failed, and the questions.
func routesSummary(v model.Routes, t Terminal, headline, last string) string {
	p := NewPrinter(t)
	if len(v.Lines) > 1 || v.Exit != verdict.ExitViolated {
		printLines(v, p)
	}
	for _, l := range v.Lines {
		if len(l.OwnFailures())+len(l.Warnings()) > 0 {
			p.Line("")
			p.Failures(l)
		}
	}
	printQuestions(v, p)
	p.Line("")
	if v.Exit == verdict.ExitHeld {
		for _, line := range v.Duties {
			p.paragraph(plain, "", line)
		}
		if line := ledgerLine(v.Ledger); line != "" {
			p.paragraph(plain, "", line)
		}
		for _, line := range v.Coverage[:v.Assumptions] {
			p.paragraph(faint, "", line)
		}
		p.gaps(v.Coverage[v.Assumptions:], mostGaps)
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
		p.Line("The report has " + wording.CountOf(left, "more open point of these routes.", "more open points of these routes."))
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
	if len(l.OwnFailures()) > 0 {
		s.force(func(p *Printer) { p.Failures(l) })
	} else {
		s.force(func(p *Printer) {
			p.paragraph(exitStyle(v.Exit), v.Glyph+" ", l.Title+"  "+tried(l))
			p.Failures(l)
		})
	}
	var accepted []string
	for _, f := range v.Findings {
		if line := f.Title + ": " + f.Accepted; f.Accepted != "" && !slices.Contains(accepted, line) {
			accepted = append(accepted, line)
			s.note(yellow, "Accepted: ", line)
		}
	}
}

// tried says which kinds of stages have passed, and which have not. The duties of a pass say that better.
func tried(l model.Route) string {
	isAccepted := func(f model.Finding) bool { return f.Accepted != "" }
	if v := l.Own; v.Exit == verdict.ExitHeld && len(v.Duties) > 0 && len(v.Stages[0].Repeats) == 0 && !slices.ContainsFunc(v.Findings, isAccepted) {
		return "did its work at most once in all that was tried"
	}
	if open := wording.Sentence("; ", l.Own.Unconfirmed(), l.Own.Stopped()); open != "" {
		return open
	}
	kinds := map[result.Status][]string{}
	for i, cell := range l.NewCells() {
		if cell.Word != model.WordAccepted { // those findings follow
			kinds[cell.Status] = append(kinds[cell.Status], model.KindsOfStages[i].Column)
		}
	}
	part := func(label string, s result.Status) string {
		if len(kinds[s]) == 0 {
			return ""
		}
		return label + strings.Join(kinds[s], ", ")
	}
	if l.Own.Exit == verdict.ExitInconclusive { // the word passed would read as the verdict
		return wording.Sentence("; ", "has no verdict yet", part("open: ", result.Inconclusive),
			part("no violation in: ", result.Held), part("not tested: ", result.NotJudged))
	}
	return wording.Sentence("; ", part("passed: ", result.Held), part("open: ", result.Inconclusive), part("not tested: ", result.NotJudged))
}

// titleWidth is that of the first column in the table of routes.
func (p *Printer) titleWidth(routes []combined.Route) (widest int) {
	for _, r := range routes {
		widest = max(widest, ansi.StringWidth(r.Title))
	}
	return min(widest, p.Width/2)
}

// inTable is what the table of routes says about a route. Of a failure it has the harm, and the finding says when.
func inTable(l model.Route) string {
	if f, fails := l.Worst(); fails {
		return wording.Uncapitalize(f.Harm())
	}
	return l.Says
}

// routeSoFar writes the row of the route with the newest stage, in one line of any length.
func (p *Printer) routeSoFar(r combined.Result) {
	l := model.RouteSoFar(r)
	p.Line(fmt.Sprintf("%s %-*s  %s", l.Glyph(), p.titleWidth(r.Routes), l.Title, wording.Sentence("; ", inTable(l), l.Stop)))
}

func printLines(v model.Routes, p *Printer) {
	widest := p.titleWidth(v.Routes)
	for _, l := range v.Lines {
		style := statusStyles[l.Status]
		if l.Own == nil {
			style = statusStyles[result.NotJudged]
		} else if l.Warns() {
			style = yellow
		}
		head := fmt.Sprintf("%s %-*s  ", l.Glyph(), widest, l.Title)
		indent := strings.Repeat(" ", widest+4)
		if ansi.StringWidth(head) > len(indent) {
			p.Line(p.styleText(style, strings.TrimSpace(head)))
			head = indent
		}
		for _, line := range rowLines(l, p.Width-len(indent)) {
			p.Line(p.styleText(style, head) + line)
			head = indent
		}
	}
}

// rowLines cuts a long text about a route, but never the tiers that it has passed.
func rowLines(l model.Route, width int) (lines []string) {
	if says := inTable(l); says != "" || l.Stop == "" {
		lines = wording.WrapLines(says, width, 4)
	}
	if l.Stop != "" {
		lines = append(lines, wording.Wrap(l.Stop, width)...)
	}
	return lines
}

// Failures writes the worst finding of a route's own test, and each that it shares with another route. Any other harm
// gets one line. Warnings follow in the same way.
func (p *Printer) Failures(l model.Route) {
	for i, f := range slices.Concat(l.OwnFailures(), l.Warnings()) {
		if i == 0 || f.Rival != "" {
			p.failure(l.Title, f)
		} else {
			p.heading(f, "Also "+f.InShort())
		}
	}
}

// failure says once what happened, why, how to mend it, and how to run it again.
func (p *Printer) failure(route string, f model.Finding) {
	p.heading(f, f.Heading(route))
	p.explain(f, func() { p.steps(f) })
	if f.Warning {
		p.field("Warning", model.WhyWarning)
	}
	p.Command("  Run again    ", f.Reproduce)
}

// explain writes what follows the heading of a finding, in each command. steps writes how it came about.
func (p *Printer) explain(f model.Finding, steps func()) {
	if f.Cause == "" {
		f.Cause, f.Usual = model.NoCause, false
	}
	p.told(f.Told())
	p.field("Data", wording.Cut(f.Data(), 3*(p.Width-labelWidth)))
	p.field("Also", f.FurtherHarm())
	p.field("Fault", f.Fault)
	steps()
	p.code(f)
	p.log(f.Log[:min(len(f.Log), 1)])
	p.field(f.CauseLabel(), f.Cause)
	p.field("Or", model.OfferText(f.Offer))
}

// Details are all findings and questions of a route, for the files.
func Details(l model.Route) string {
	if l.Own == nil {
		return l.Says
	}
	return strings.TrimSpace(FindingsText(slices.Concat(l.Own.Findings, l.Shared)) + ReviewText(*l.Own))
}
