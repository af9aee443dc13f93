package terminal

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// WriteResult writes the result of one run in one line.
func WriteResult(w io.Writer, t Terminal, run verdict.Run) error {
	p, exit := NewPrinter(t), run.Verdict.Exit()
	details := model.KeysAndAttempts(run)
	for _, s := range run.Latency {
		if p99 := model.Quantile(s, 0.99); s.Group == stats.All && s.Kind == stats.Response && p99.Known {
			details += ", p99 " + wording.Duration(p99.Value)
			if len(run.Late) > 0 {
				details += " (sent late)"
			}
		}
	}
	if g := model.GatedLatency(run); g != nil {
		details = model.KeysAndAttempts(run) + ", gated " + g.Name[strings.LastIndex(g.Name, " ")+1:] + " " + model.GateValue(*g)
	}
	head := fmt.Sprintf("%s %-20s %-13s ", wording.ExitGlyphs[exit], run.Scenario, model.ExitWord(exit, run.Verdict))
	room := max(p.Width-ansi.StringWidth(head), 8)
	if n := model.NewFailureTable(run).ErrorCount; n > 0 {
		if more := details + ", " + wording.Plural(n, "error", "errors"); ansi.StringWidth(more) <= room {
			details = more
		}
	}
	p.Line(p.styleText(exitStyle(exit), head) + wording.CutMiddle(details, room))
	return p.write(w)
}

// WriteSummary writes what the reader of one or several runs must know: crashes of the service, the worst mistake with its counterexample, the other
// mistakes and the reasons of inconclusive runs in a sentence each, and what was checked.
func WriteSummary(w io.Writer, t Terminal, runs ...verdict.Run) error {
	p := NewPrinter(t)
	runs = model.EscapeRuns(runs)
	p.crashes(runs)
	mistakes := model.GroupByMistake(runs...)
	for i, m := range mistakes {
		checks := strings.Join(append([]string{m.Finding.Invariant}, m.Also...), ", ") +
			" (" + wording.Plural(m.Count, "time", "times") + " in " + strings.Join(m.Scenarios, ", ") + ")"
		p.Line("")
		if f := m.AsFinding(); i == 0 {
			p.heading(f, f.Harm())
			p.field("Where", m.Route())
			p.explain(f, func() { p.counterexample(m.Example(), f.Data() == "") })
		} else {
			p.heading(f, f.Title)
			p.field("Details", m.Details())
			p.code(f)
		}
		if e := m.Explored(); e != nil {
			p.field("Steps", e.Page+", beside the report")
		}
		if m.Finding.Warning {
			p.field("Warning", checks+". "+model.WhyWarning)
		} else {
			p.paragraph(plain, "  Failed       ", checks)
		}
		p.field("Accepted", m.Finding.Accepted)
		if i == 0 || m.Run.Reproduce != mistakes[0].Run.Reproduce {
			p.Command("  Run again    ", m.Run.Reproduce)
		}
	}

	p.openPoints(runs)
	p.loadOfRoutes(runs)
	if !allPassed(runs) { // a pass needs only its lines
		p.gatesOf(runs)
		p.passedChecks(runs)
	}
	if list := model.NotJudged(runs...); len(list) <= explained {
		p.notJudged(runs)
	} else {
		p.paragraph(faint, "Not checked: ", optionalChecks(list))
	}
	p.Coverage(runs)
	return p.write(w)
}

// openPoints prints each reason once, with all scenarios that have it.
func (p *Printer) openPoints(runs []verdict.Run) {
	type point struct{ glyph, why string }
	var points []point
	scenarios := map[point][]string{}
	for _, run := range runs {
		glyph := wording.ExitGlyphs[verdict.ExitInconclusive]
		if exit := run.Verdict.Exit(); exit == verdict.ExitGate || exit == verdict.ExitHeld {
			glyph = wording.ExitGlyphs[verdict.ExitGate]
		}
		lead := model.NewLead(run)
		for _, why := range slices.Concat(lead.Reasons, lead.Breaks) {
			one := point{glyph, why}
			if scenarios[one] == nil {
				points = append(points, one)
			}
			scenarios[one] = append(scenarios[one], run.Scenario)
		}
	}
	if len(points) > 0 {
		p.Line("")
	}
	for _, one := range points {
		if names := scenarios[one]; len(names) == 1 {
			p.paragraph(yellow, one.glyph+" "+names[0]+": ", one.why)
		} else {
			p.paragraph(yellow, one.glyph+" ", strings.Join(names, ", ")+": "+one.why)
		}
	}
}

// PassLine is the verdict of several runs that have all passed; "" for any others.
func PassLine(runs []verdict.Run) string {
	if len(runs) < 2 || !allPassed(runs) {
		return ""
	}
	line := fmt.Sprintf("%s Passed: %d scenarios", wording.ExitGlyphs[verdict.ExitHeld], len(runs))
	if model.GatedLatency(runs...) != nil {
		line += ", within their limits outside the faults"
	}
	return line
}

func allPassed(runs []verdict.Run) bool {
	return !slices.ContainsFunc(runs, func(r verdict.Run) bool { return r.Verdict.Exit() != verdict.ExitHeld })
}

// passedChecks names each invariant that held in one run, and was neither violated nor left open in any.
func (p *Printer) passedChecks(runs []verdict.Run) {
	var held, others []string
	for _, run := range runs {
		for _, f := range run.Verdict.Findings {
			switch {
			case f.Status == result.Violated, f.Status == result.Inconclusive:
				others = append(others, f.Invariant)
			case f.Status == result.Held && !slices.Contains(held, f.Invariant):
				held = append(held, f.Invariant)
			}
		}
	}
	held = slices.DeleteFunc(held, func(invariant string) bool { return slices.Contains(others, invariant) })
	p.Line("")
	p.paragraph(plain, "Passed: ", cmp.Or(strings.Join(held, ", "), "nothing"))
}

// loadOfRoutes prints a row for each route.
func (p *Printer) loadOfRoutes(runs []verdict.Run) {
	var rows [][]string
	var styles []style
	for _, r := range model.RouteRows(runs...) {
		rows, styles = append(rows, []string{r.Route, r.Keys, r.Doubled, r.Lost, r.Errors, r.P99}), append(styles, plain)
		if r.Harmed {
			styles[len(styles)-1] = statusStyle(result.Violated)
		}
	}
	if len(rows) == 0 {
		return
	}
	columns := []model.Column{{Head: "route", Flexible: true}}
	for _, head := range []string{"keys", "doubled", "lost", "errors", "p99"} {
		columns = append(columns, model.Column{Head: head, Right: true})
	}
	p.Line("")
	p.table(0, columns, rows, styles)
}

// gatesOf prints the gates of several runs in one table.
func (p *Printer) gatesOf(runs []verdict.Run) {
	var rows [][]string
	var styles []style
	for _, run := range runs {
		for _, g := range run.Verdict.Gates {
			rows = append(rows, []string{wording.Glyphs[g.Status] + " " + run.Scenario, g.Name, model.GateValue(g), model.GateLimit(g), wording.Count(g.Samples)})
			styles = append(styles, statusStyle(g.Status))
		}
	}
	if len(rows) == 0 {
		return
	}
	columns := []model.Column{
		{Head: "scenario"},
		{Head: "gate", Flexible: true},
		{Head: "value", Right: true},
		{Head: "limit", Right: true},
		{Head: "samples", Right: true, Optional: true},
	}
	p.Line("")
	p.table(0, columns, rows, styles)
}

// offer prints the declaration that a finding offers, if it has one.
func (p *Printer) offer(label string, f result.Fix) {
	if text := model.OfferText(f); text != "" {
		p.paragraph(plain, label, text)
	}
}

// crashes prints the first crash of the service with the end of its log, and the others in a sentence each.
func (p *Printer) crashes(runs []verdict.Run) {
	first := true
	for _, run := range runs {
		for _, c := range run.Crashes {
			if first {
				p.Line("")
				p.crash("! "+run.Scenario+": ", c)
				p.Command("  Run again    ", run.Reproduce)
			} else {
				p.paragraph(plain, "! "+run.Scenario+": ", c.Sentence())
			}
			first = false
		}
	}
}

// crash prints one crash with the end of its log.
func (p *Printer) crash(label string, c verdict.Crash) {
	p.paragraph(bold, label, c.Sentence()+wording.LastLines(c))
	for _, line := range c.Lines {
		p.paragraph(faint, "    ", line)
	}
}

// counterexample prints the requests that show a mistake, and its rows if withRows is set. Requests that the finding
// does not refer to are left out if there are many.
func (p *Printer) counterexample(e model.Example, withRows bool) {
	const few = 6
	if len(e.Attempts) > few {
		e.Attempts = slices.DeleteFunc(e.Attempts, func(a model.Attempt) bool { return !a.Cited })
	}
	columns := []model.Column{
		{Head: e.Words.Request, Right: true},
		{Head: "sent", Right: true},
		{Head: e.Words.Answered + " (ms)", Right: true},
		{Head: e.AnswerHead()},
		{Head: "", Flexible: true},
	}
	var rows [][]string
	var traces []string
	for _, a := range e.Attempts {
		number := fmt.Sprint(a.Op)
		if a.N > 1 {
			number = "retry of " + number
		}
		rows = append(rows, []string{number, wording.Millis(a.SentNS), a.Done(), a.Label, a.Excerpt})
		if a.Cited && a.Trace != "" && len(traces) < model.ToldMost {
			traces = append(traces, a.Trace)
		}
	}
	if len(rows) > 0 {
		p.Line("")
		p.table(4, columns, rows, nil)
		p.Line("")
	}
	for i, r := range e.Saved() {
		if withRows {
			p.paragraph(plain, [...]string{"  Saved        ", "               "}[min(i, 1)], wording.Sentence("  ", r.Name, r.Text))
		}
	}
	if len(traces) > 0 {
		p.paragraph(plain, "  Trace ids    ", strings.Join(traces, " "))
	}
}

// write writes the text of the printer.
func (p *Printer) write(w io.Writer) error {
	if _, err := io.WriteString(w, p.Text.String()); err != nil {
		return fmt.Errorf("write results: %w", err)
	}
	return nil
}
