package terminal

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"al.essio.dev/pkg/shellescape"
	"github.com/charmbracelet/x/ansi"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// combinedLines bounds the lines of the stages and the summary together. The command may print one more before them.
const combinedLines = 29

// passLines bounds the summary of a test that has passed, apart from its duties.
const passLines = 10

// WriteLastStage writes the result of the newest stage in one line. For a test of several routes, that line says how
// the route of the stage stands.
func WriteLastStage(w io.Writer, t Terminal, r combined.Result) error {
	p := NewPrinter(t)
	if len(r.Routes) > 0 {
		p.routeSoFar(r)
		return p.write(w)
	}
	r.Stages = r.Stages[len(r.Stages)-1:]
	p.stage(model.NewTest(r, model.UnknownDir, "").Rows[0])
	return p.write(w)
}

func (p *Printer) stage(row model.StageRow) {
	st := statusStyles[row.Status]
	head := fmt.Sprintf("%s %-18s %-12s ", wording.Glyphs[row.Status], row.Name, row.Word)
	p.Line(p.styleText(st, head) + fmt.Sprintf("%6.1f s  %s", row.Took.Seconds(), row.Tried+costOf(row)))
}

// costOf follows what a stage has tried. It is "" for a result of an earlier release.
func costOf(row model.StageRow) string {
	c := row.Cost
	if c.Starts+c.Operations == 0 {
		return ""
	}
	return fmt.Sprintf(" (%s, %s)", wording.CountOf(c.Starts, "start", "starts"), wording.CountOf(c.Operations, "operation", "operations"))
}

// WriteRejudged writes the stages and the summary of a test that was judged again from its folder. notes come first.
func WriteRejudged(w io.Writer, t Terminal, c combined.Result, dir string, notes []string) error {
	p, last := NewPrinter(t), "To write the reports again: idemstorm report "+shellescape.Quote(dir)
	for _, note := range model.EscapeResult(notes) {
		p.paragraph(plain, "", note)
	}
	if len(c.Routes) > 0 {
		v := model.NewRoutes(c, dir)
		v.Rejudged = true
		p.Text.WriteString(routesSummary(v, t, headline(v.Test, ""), last))
		return p.write(w)
	}
	v := model.NewTest(c, dir, "")
	v.Rejudged = true
	for _, row := range v.Rows {
		if row.NotRun == "" {
			p.stage(row)
		}
	}
	p.Text.WriteString(testSummary(v, t, headline(v, ""), last))
	return p.write(w)
}

// WriteTest writes the summary of a test. byRoute names the routes instead of stages and checks.
func WriteTest(w io.Writer, t Terminal, c combined.Result, report string, byRoute bool) error {
	dir, p, took := model.UnknownDir, NewPrinter(t), fmt.Sprintf(" in %.0f s", c.Took.Seconds())
	if filepath.Base(report) == model.HTMLFile {
		dir = filepath.Dir(report)
	}
	if len(c.Routes) > 0 {
		v := model.NewRoutes(c, dir)
		if v.ByRoute = byRoute; byRoute {
			v.KeepOwnLimits()
		} else {
			printStages(v, p)
		}
		p.Text.WriteString(routesSummary(v, t, headline(v.Test, took), "Report: "+report))
	} else {
		v := model.NewTest(c, dir, "")
		if byRoute {
			v.Shorten()
			v.KeepOwnLimits()
		}
		p.Text.WriteString(testSummary(v, t, headline(v, took), "Report: "+report))
	}
	return p.write(w)
}

func headline(v model.Test, took string) string {
	return fmt.Sprintf("%s %s%s: %s", v.Glyph, wording.Capitalize(v.Word), took, v.Closing())
}

// Screenful takes parts of a text while they fit into a number of lines.
type Screenful struct {
	*Printer
	terminal      Terminal
	Room, omitted int
}

func (p *Printer) lines() int { return strings.Count(p.Text.String(), "\n") }

// fit adds a part if there is room for all of it.
func (s *Screenful) fit(write func(*Printer)) bool {
	part := NewPrinter(s.terminal)
	if write(part); part.lines() > s.Room {
		return false
	}
	s.Room -= part.lines()
	s.Text.WriteString(part.Text.String())
	return true
}

// force adds a part even if there is no room for it.
func (s *Screenful) force(write func(*Printer)) {
	before := s.lines()
	write(s.Printer)
	s.Room -= s.lines() - before
}

// add is fit that counts what is left out.
func (s *Screenful) add(write func(*Printer)) {
	if !s.fit(write) {
		s.omitted++
	}
}

func (s *Screenful) note(st style, label, text string) {
	s.add(func(p *Printer) { p.paragraph(st, label, wording.Cut(text, 4*p.Width)) })
}

// ending is the part of the summary that is never left out.
func ending(v model.Test, t Terminal, headline, last string) *Printer {
	const mostUnnamed = 3
	end := NewPrinter(t)
	if len(v.Untested) > 0 && v.Exit != verdict.ExitViolated { // many names would push a finding away
		end.paragraph(yellow, "", v.UntestedLine())
	}
	if line := v.SearchLimitsLine(); line != "" && v.Exit != verdict.ExitViolated {
		end.paragraph(faint, "", line)
	}
	if line := v.RewindLine(); line != "" && v.Exit != verdict.ExitViolated {
		end.paragraph(plain, "", line)
	}
	if v.Guessed != "" && v.Exit == verdict.ExitViolated {
		end.paragraph(yellow, "", v.Guessed)
	}
	for _, line := range slices.Concat(v.SinceAccepted, v.DeadLetters) {
		end.paragraph(yellow, "", line)
	}
	for _, line := range v.Unnamed[:min(len(v.Unnamed), mostUnnamed)] {
		end.paragraph(yellow, "", wording.Cut(line, 3*end.Width))
	}
	if more := len(v.Unnamed) - mostUnnamed; more > 0 {
		end.Line("The report has " + wording.CountOf(more, "more such connection.", "more such connections."))
	}
	isolation := model.Isolation
	if v.ByRoute {
		isolation = model.NetworkLines
	}
	for _, line := range isolation(v.Network) {
		if v.Network.Command == "" { // a command must stay whole
			line = wording.Cut(line, 3*end.Width)
		}
		end.coverageLine(line, v.Network)
	}
	end.Line("")
	if v.MoreTime != "" {
		end.paragraph(plain, "", v.MoreTime)
	}
	if next := v.NextStep(); next != nil {
		end.Line(next.String())
	}
	if end.color { // a log keeps it in one line, which can be searched for
		end.paragraph(exitStyle(v.Exit), "", headline)
	} else {
		end.Line(headline)
	}
	end.Line(last)
	if v.Exit == verdict.ExitInconclusive {
		end.Line("Help: idemstorm help troubleshooting")
	}
	return end
}

func testSummary(v model.Test, t Terminal, headline, last string) string {
	end := ending(v, t, headline, last)
	ran := slices.DeleteFunc(slices.Clone(v.Rows), func(r model.StageRow) bool { return r.NotRun != "" })
	s := Screenful{Printer: NewPrinter(t), terminal: t, Room: combinedLines - len(ran) - end.lines() - 2}
	if v.ByRoute {
		s.Room += len(ran)
	}
	if v.Exit == verdict.ExitHeld && len(v.Findings) == 0 {
		s.Room = min(s.Room, max(passLines-end.lines()-2, 3)+2*len(v.Duties))
	}
	if s.Line(""); v.ByRoute {
		addRoute(v, &s)
	} else {
		addFindings(v, &s)
		addStop(v, &s)
	}
	unasked := s.addReview(v)
	for _, group := range v.NotRun {
		if !v.ByRoute || v.Exit != verdict.ExitViolated {
			s.note(faint, "Not run: ", group.String())
		}
	}
	if v.Exit != verdict.ExitViolated { // otherwise they would push the finding away
		addLimits(v, &s)
	}
	var more []string
	if len(unasked) > 0 {
		more = append(more, "open questions about "+wording.Cut(model.StageNames(unasked), s.Width))
	}
	if s.omitted > 0 {
		more = append(more, wording.CountOf(s.omitted, "more finding or open point", "more findings or open points"))
	}
	if len(more) > 0 {
		s.paragraph(plain, "", "The report has "+strings.Join(more, ", and ")+".")
	}
	return s.Text.String() + end.Text.String()
}

// addFindings adds the worst finding in full, and the others in a line each.
func addFindings(v model.Test, s *Screenful) {
	for i, f := range v.Findings {
		if f.Accepted != "" {
			s.note(yellow, "Accepted: ", f.Failed()+": "+f.Accepted)
		} else if f.Warning {
			s.force(func(p *Printer) { p.finding(f) })
		} else if i > 0 {
			s.note(red, "✗ ", f.Title+": "+f.Failed())
		} else if !s.FitFinding(f) {
			s.force(func(p *Printer) { p.paragraph(red, "✗ ", wording.Cut(f.Title+": "+f.Failed(), 4*p.Width)) })
		}
	}
}

// addStop adds how far a test has come that has ended early.
func addStop(v model.Test, s *Screenful) {
	if line := v.StoppedLine(); line != "" {
		s.force(func(p *Printer) { p.paragraph(yellow, "", line) })
	}
}

// addLimits adds what was compared, and what was not tested. A pass shows each assumption on which it rests.
func addLimits(v model.Test, s *Screenful) {
	if v.Exit == verdict.ExitHeld {
		for _, line := range v.Duties {
			s.force(func(p *Printer) { p.paragraph(plain, "", line) })
		}
	}
	if line := ledgerLine(v.Ledger); line != "" && v.Exit == verdict.ExitHeld {
		s.force(func(p *Printer) { p.paragraph(plain, "", line) })
	} else if line != "" {
		s.note(plain, "", line)
	}
	if v.Exit == verdict.ExitHeld {
		for _, line := range v.Coverage[:v.Assumptions] {
			s.force(func(p *Printer) { p.paragraph(faint, "", line) })
		}
		v.Coverage = v.Coverage[v.Assumptions:]
	}
	var names []string
	for _, row := range v.Rows {
		if row.LeftOut && row.NotRun != combined.OnlyThorough { // a later line is about those
			names = append(names, row.Name)
		}
	}
	var gaps []string
	if len(names) > 0 && !v.ByRoute && len(v.Duties) == 0 { // duties name all that the route needs
		gaps = append(gaps, "Left out: "+model.StageNames(names)+"; the report says why.")
	}
	if len(v.Optional) > 0 && !v.ByRoute {
		gaps = append(gaps, "Not checked: "+optionalChecks(v.Optional))
	}
	var rest []string
	for _, line := range append(gaps, v.Coverage...) {
		if !s.fit(func(p *Printer) { p.paragraph(faint, "", wording.Cut(line, 4*p.Width)) }) {
			rest = append(rest, line)
		}
	}
	s.force(func(p *Printer) { p.gaps(rest, min(1+2*len(v.Duties), mostGaps)) })
}

// mostGaps bounds what a summary names of the things that were not checked, once its room is used up.
const mostGaps = 3

// gaps names the first things that were not checked, and counts the others.
func (p *Printer) gaps(lines []string, most int) {
	for i, line := range lines[:min(len(lines), most)] {
		line = wording.Cut(line, min(most, 2)*p.Width-10)
		if i == most-1 && len(lines) > most {
			line += fmt.Sprintf(" (and %d more in the report)", len(lines)-most)
		}
		p.paragraph(faint, "", line)
	}
}

func (p *Printer) finding(f model.Finding) {
	p.heading(f, f.Title)
	p.told(f.Told())
	p.list("Rows", f.Rows.FirstLines(p.Width-labelWidth))
	p.field("Fault", f.Fault)
	p.steps(f)
	p.code(f)
	p.log(f.Log)
	p.field(f.CauseLabel(), f.Cause)
	p.field("Or", model.OfferText(f.Offer))
	if f.Warning {
		p.field("Warning", f.Failed()+". "+model.WhyWarning)
	} else {
		p.field("Failed", f.Failed())
	}
	p.field("Accepted", f.Accepted)
	p.Command("  Run again    ", f.Reproduce)
}

// heading begins a finding with its mark.
func (p *Printer) heading(f model.Finding, text string) {
	if f.Warning {
		p.paragraph(yellow, model.WarningGlyph+" ", text)
		return
	}
	p.paragraph(red, "✗ ", text)
}

func (p *Printer) told(t model.Told) {
	p.field("Expected", t.Expected)
	p.field("Found", t.Found)
	p.field("Details", t.Details)
}

// steps gives each statement of a pair two lines and keeps its end, where its lock or its condition stands.
func (p *Printer) steps(f model.Finding) {
	if f.Rival == "" {
		p.list("Steps", f.Schedule.ConflictLines())
		return
	}
	var lines []string
	room := p.Width - labelWidth - 3
	for _, step := range f.Schedule.ConflictLines() {
		for i, line := range wording.Wrap(wording.CutMiddle(step, 2*room-10), room) {
			lines = append(lines, strings.Repeat("   ", min(i, 1))+line)
		}
	}
	p.list("Steps", lines)
}

// code writes the places of a finding. If one line of code has no room beside its place, each stands below its place.
func (p *Printer) code(f model.Finding) {
	var heads, lines []string
	room, widest, longestText := max(p.Width-labelWidth, 8), 0, 0
	for _, place := range f.Places {
		head := wording.CutMiddle(place.WithStep(), room)
		heads, widest = append(heads, head), max(widest, ansi.StringWidth(head))
		longestText = max(longestText, ansi.StringWidth(place.Text))
	}
	for i, place := range f.Places {
		if place.Text == "" || widest+2+longestText <= room {
			lines = append(lines, strings.TrimSpace(fmt.Sprintf("%-*s  %s", widest, heads[i], place.Text)))
		} else {
			lines = append(lines, heads[i])
			for _, part := range wording.WrapLines(place.Text, room-2, 2) {
				lines = append(lines, "  "+part)
			}
		}
	}
	p.list("Code", lines)
}

// labelWidth is the column at which the texts of a finding begin.
const labelWidth = 15

func labelled(label string) string { return fmt.Sprintf("  %-*s", labelWidth-2, label) }

// field writes a text behind its label, unless the text is empty.
func (p *Printer) field(label, text string) {
	if text != "" {
		p.paragraph(plain, labelled(label), text)
	}
}

// list writes lines behind a label, and cuts them instead of wrapping them.
func (p *Printer) list(label string, lines []string) {
	for _, line := range lines {
		p.Line(labelled(label) + wording.Cut(line, max(p.Width-labelWidth, 8)))
		label = ""
	}
}

// log writes lines of the service. The first one wraps once, since its message often follows a long prefix.
func (p *Printer) log(lines []string) {
	if len(lines) > 0 {
		p.field("Log", wording.Cut(lines[0], max(2*(p.Width-labelWidth)-20, 8)))
		p.list("", lines[1:])
	}
}

// FitFinding adds as much of a finding as there is room for. The page has all of it.
func (s *Screenful) FitFinding(f model.Finding) bool {
	for _, shorten := range []func(){
		func() {},
		func() { f.Schedule = nil },
		func() { f.Places = f.Places[:min(len(f.Places), 1)] },
		func() { f.Rows = f.Rows.Brief() },
		func() { f.Rows, f.Log = nil, f.Log[:min(len(f.Log), 1)] },
		func() { f.Expected, f.Found = "", "" },
		func() { f.Places = nil },
		func() { f.Cause = "" },
	} {
		if shorten(); s.fit(func(p *Printer) { p.finding(f) }) {
			return true
		}
	}
	return false
}

func FindingsText(findings []model.Finding) string {
	p := &Printer{Width: FileWidth}
	for _, f := range findings {
		p.finding(f)
	}
	return p.Text.String()
}
