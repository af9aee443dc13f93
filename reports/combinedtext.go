package reports

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/combined"
	"github.com/idemstorm/idemstorm/harness/verdict"
)

// combinedLines bounds the lines of the stages and the summary together. The command may print one more before them.
const combinedLines = 29

// passLines bounds the summary of a test that has passed.
const passLines = 10

// writeLastStage writes the result of the newest stage in one line.
func writeLastStage(w io.Writer, t Terminal, r combined.Result) error {
	r.Stages = r.Stages[len(r.Stages)-1:]
	p := t.printer()
	p.stage(newTest(r, unknownDir, "").Rows[0])
	return p.write(w)
}

func (p *printer) stage(row stageRow) {
	st := statusStyles[row.Status]
	head := fmt.Sprintf("%s %-18s %-12s ", glyphs[row.Status], row.Name, row.Word)
	p.line(p.styleText(st, head) + fmt.Sprintf("%6.1f s  %s", row.Took.Seconds(), row.Tried))
}

// writeRejudged writes the stages and the summary of a test that was judged again from its folder. notes come first.
func writeRejudged(w io.Writer, t Terminal, c combined.Result, dir string, notes []string) error {
	p, last := t.printer(), "To write the reports again: idemstorm report "+shellWord(dir)
	for _, note := range escapeResult(notes) {
		p.paragraph(plain, "", note)
	}
	if len(c.Routes) > 0 {
		v := newRoutes(c, dir)
		v.rejudged = true
		p.text.WriteString(v.summary(t, v.headline(""), last))
		return p.write(w)
	}
	v := newTest(c, dir, "")
	v.rejudged = true
	for _, row := range v.Rows {
		if row.NotRun == "" {
			p.stage(row)
		}
	}
	p.text.WriteString(v.summary(t, v.headline(""), last))
	return p.write(w)
}

// writeTest writes the summary of a test. byRoute names the routes instead of stages and checks.
func writeTest(w io.Writer, t Terminal, c combined.Result, report string, byRoute bool) error {
	dir, p, took := unknownDir, t.printer(), fmt.Sprintf(" in %.0f s", c.Took.Seconds())
	if filepath.Base(report) == HTMLFile {
		dir = filepath.Dir(report)
	}
	if len(c.Routes) > 0 {
		v := newRoutes(c, dir)
		if !byRoute {
			v.printStages(p)
		}
		p.text.WriteString(v.summary(t, v.headline(took), "Report: "+report))
	} else {
		v := newTest(c, dir, "")
		v.byRoute = byRoute
		p.text.WriteString(v.summary(t, v.headline(took), "Report: "+report))
	}
	return p.write(w)
}

func (v combinedView) headline(took string) string {
	return fmt.Sprintf("%s %s%s: %s", v.Glyph, capitalize(v.Word), took, v.Title)
}

// shellWord quotes a word that a shell would change.
func shellWord(s string) string {
	if s != "" && !strings.ContainsAny(s, " \t\n'\"$`\\&|;<>()*?[]{}#~!") {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}

// screenful takes parts of a text while they fit into a number of lines.
type screenful struct {
	*printer
	terminal      Terminal
	room, omitted int
}

func (p *printer) lines() int { return strings.Count(p.text.String(), "\n") }

// fit adds a part if there is room for all of it.
func (s *screenful) fit(write func(*printer)) bool {
	part := s.terminal.printer()
	if write(part); part.lines() > s.room {
		return false
	}
	s.room -= part.lines()
	s.text.WriteString(part.text.String())
	return true
}

// force adds a part even if there is no room for it.
func (s *screenful) force(write func(*printer)) {
	before := s.lines()
	write(s.printer)
	s.room -= s.lines() - before
}

// add is fit that counts what is left out.
func (s *screenful) add(write func(*printer)) {
	if !s.fit(write) {
		s.omitted++
	}
}

func (s *screenful) note(st style, label, text string) {
	s.add(func(p *printer) { p.paragraph(st, label, cut(text, 4*p.width)) })
}

// HelpLine names the page that leads from each question and start-up error to its fix.
const HelpLine = "Help: " + docsURL + "guides/troubleshooting.md"

// ending is the part of the summary that is never left out.
func (v combinedView) ending(t Terminal, headline, last string) *printer {
	const mostUnnamed = 3
	end := t.printer()
	if len(v.Untested) > 0 && v.Exit != verdict.ExitViolated { // many names would push a finding away
		end.paragraph(yellow, "", v.UntestedLine())
	}
	if line := v.RewindLine(); line != "" && v.Exit != verdict.ExitViolated {
		end.paragraph(plain, "", line)
	}
	for _, line := range v.DeadLetters {
		end.paragraph(yellow, "", line)
	}
	for _, line := range v.Unnamed[:min(len(v.Unnamed), mostUnnamed)] {
		end.paragraph(yellow, "", cut(line, 3*end.width))
	}
	if more := len(v.Unnamed) - mostUnnamed; more > 0 {
		end.line("The report has " + countOf(more, "more such connection.", "more such connections."))
	}
	for _, line := range networkLines(v.Network) {
		if v.Network.Command == "" { // a command must stay whole
			line = cut(line, 3*end.width)
		}
		end.coverageLine(line, v.Network)
	}
	end.line("")
	if v.MoreTime != "" {
		end.paragraph(plain, "", v.MoreTime)
	}
	if next := v.NextStep(); next != nil {
		end.line(next.String())
	}
	end.line(end.styleText(exitStyle(v.Exit), headline))
	end.line(last)
	if v.Exit == verdict.ExitInconclusive {
		end.line(HelpLine)
	}
	return end
}

func (v combinedView) summary(t Terminal, headline, last string) string {
	end := v.ending(t, headline, last)
	ran := slices.DeleteFunc(slices.Clone(v.Rows), func(r stageRow) bool { return r.NotRun != "" })
	s := screenful{printer: t.printer(), terminal: t, room: combinedLines - len(ran) - end.lines() - 2}
	if v.byRoute {
		s.room += len(ran)
	}
	if v.Exit == verdict.ExitHeld && len(v.Findings) == 0 {
		s.room = min(s.room, max(passLines-end.lines()-2, 3))
	}
	if s.line(""); v.byRoute {
		v.addRoute(&s)
	} else {
		v.addFindings(&s)
	}
	unasked := s.addReview(v)
	for _, group := range v.NotRun {
		if !v.byRoute || v.Exit != verdict.ExitViolated {
			s.note(faint, "Not run: ", group.String())
		}
	}
	if v.Exit != verdict.ExitViolated { // otherwise they would push the finding away
		v.addLimits(&s)
	}
	var more []string
	if len(unasked) > 0 {
		more = append(more, "open questions about "+cut(stageNames(unasked), max(s.width-60, 20)))
	}
	if s.omitted > 0 {
		more = append(more, countOf(s.omitted, "more entry", "more entries"))
	}
	if len(more) > 0 {
		s.line("The report has " + strings.Join(more, ", and ") + ".")
	}
	return s.text.String() + end.text.String()
}

// addFindings adds the worst finding in full, and the others in a line each.
func (v combinedView) addFindings(s *screenful) {
	for i, f := range v.Findings {
		if i == 0 && v.Exit == verdict.ExitViolated {
			f.Title = v.Title // it also answers the main question
		}
		if f.Accepted != "" {
			s.note(yellow, "Accepted: ", f.Failed()+": "+f.Accepted)
		} else if i > 0 || !s.fitFinding(f) {
			s.note(red, "✗ ", f.Title+": "+f.Failed())
		}
	}
}

// addLimits adds what was compared, and what was not tested. A pass shows each assumption on which it rests.
func (v combinedView) addLimits(s *screenful) {
	if line := ledgerLine(v.Ledger); line != "" {
		s.note(plain, "", line)
	}
	if v.Exit == verdict.ExitHeld {
		for _, line := range v.Coverage[:v.assumptions] {
			s.force(func(p *printer) { p.paragraph(faint, "", line) })
		}
		v.Coverage = v.Coverage[v.assumptions:]
	}
	var names []string
	for _, row := range v.Rows {
		if row.LeftOut && row.NotRun != combined.OnlyThorough { // a later line is about those
			names = append(names, row.Name)
		}
	}
	if len(names) > 0 && !v.byRoute {
		s.note(faint, "Left out: ", stageNames(names)+"; the report says why.")
	}
	if len(v.Optional) > 0 && !v.byRoute {
		s.note(faint, "Not checked: ", optionalChecks(v.Optional))
	}
	for _, line := range v.Coverage {
		s.note(faint, "", line)
	}
}

func (p *printer) finding(f stageFinding) {
	p.paragraph(red, "✗ ", f.Title)
	p.field("Expected", f.Expected)
	p.field("Found", f.Found)
	p.field("Details", f.Details())
	p.list("Rows", f.Rows.lines(p.width-labelWidth))
	p.field("Fault", f.Fault)
	p.list("Steps", f.Schedule.conflictLines())
	p.log(f.Log)
	p.field(f.CauseLabel(), f.Cause)
	p.field("Or", offerText(f.Offer))
	p.field("Failed", f.Failed())
	p.field("Accepted", f.Accepted)
	p.command("  Run again    ", f.Reproduce)
}

// labelWidth is the column at which the texts of a finding begin.
const labelWidth = 15

func labelled(label string) string { return fmt.Sprintf("  %-*s", labelWidth-2, label) }

// field writes a text behind its label, unless the text is empty.
func (p *printer) field(label, text string) {
	if text != "" {
		p.paragraph(plain, labelled(label), text)
	}
}

// list writes lines behind a label, and cuts them instead of wrapping them.
func (p *printer) list(label string, lines []string) {
	for _, line := range lines {
		p.line(labelled(label) + cut(line, max(p.width-labelWidth, 8)))
		label = ""
	}
}

// log writes lines of the service. The first one wraps once, since its message often follows a long prefix.
func (p *printer) log(lines []string) {
	if len(lines) > 0 {
		p.field("Log", cut(lines[0], max(2*(p.width-labelWidth)-20, 8)))
		p.list("", lines[1:])
	}
}

// fitFinding adds as much of a finding as there is room for. The page has all of it.
func (s *screenful) fitFinding(f stageFinding) bool {
	for _, shorten := range []func(){
		func() {},
		func() { f.Schedule = nil },
		func() {
			if f.counted {
				f.Expected, f.Found, f.Sentence, f.Rows = "", "", "", f.Rows.brief()
			}
		},
		func() { f.Rows, f.Log = nil, f.Log[:min(len(f.Log), 1)] },
		func() { f.Expected, f.Found = "", "" },
		func() { f.Cause = "" },
	} {
		if shorten(); s.fit(func(p *printer) { p.finding(f) }) {
			return true
		}
	}
	return false
}

func findingsText(findings []stageFinding) string {
	p := &printer{width: junitWidth}
	for _, f := range findings {
		p.finding(f)
	}
	return p.text.String()
}
