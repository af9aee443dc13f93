package terminal

import (
	"io"
	"os"
	"slices"
	"strconv"

	"golang.org/x/term"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// Terminal is what the text is written to. The zero value is 100 columns without colour.
type Terminal struct {
	Width int  // columns; 0 means 100, and less than 40 is taken as 40
	Color bool // ANSI colours; every coloured text says the same without
}

// DetectTerminal finds width and colour of a file: colour only on a terminal, and not with NO_COLOR set or TERM=dumb;
// COLUMNS overrides the width.
func DetectTerminal(f *os.File, getenv func(string) string) Terminal {
	fd := int(f.Fd())
	t := Terminal{Color: term.IsTerminal(fd) && getenv("NO_COLOR") == "" && getenv("TERM") != "dumb"}
	if w, _, err := term.GetSize(fd); err == nil {
		t.Width = min(w, 160)
	}
	if n, err := strconv.Atoi(getenv("COLUMNS")); err == nil && n > 0 {
		t.Width = n
	}
	return t
}

// Printer sets the defaults; below 40 columns tables would say nothing.
func NewPrinter(t Terminal) *Printer {
	if t.Width == 0 {
		t.Width = 100
	}
	return &Printer{Width: max(t.Width, 40), color: t.Color}
}

// WriteTerminal writes runs for people at a terminal: the verdict of each first, then for each run what broke, all invariants,
// gates and latencies. No line is wider than the terminal, but for a single word of a command that is.
func WriteTerminal(w io.Writer, t Terminal, runs ...verdict.Run) error {
	p := NewPrinter(t)
	runs = model.EscapeRuns(runs)
	for _, r := range runs {
		p.lead(r)
	}
	for _, r := range runs {
		p.run(r, len(runs) > 1)
	}
	p.verdictLines(runs)
	return p.write(w)
}

// WriteVerdictLines writes the verdict of each run in one line.
func WriteVerdictLines(w io.Writer, t Terminal, runs ...verdict.Run) error {
	p := NewPrinter(t)
	p.verdictLines(model.EscapeRuns(runs))
	return p.write(w)
}

func exitStyle(exit int) style {
	switch exit {
	case verdict.ExitHeld:
		return green
	case verdict.ExitViolated:
		return red
	}
	return yellow
}

func statusStyle(s result.Status) style {
	switch s {
	case result.Held:
		return green
	case result.Violated:
		return red
	case result.Inconclusive:
		return yellow
	}
	return faint
}

// lead prints the verdict, what broke for which key, and the command that shows it again.
func (p *Printer) lead(r verdict.Run) {
	l := model.NewLead(r)
	p.verdict(l)
	for _, c := range l.Crashes {
		p.crash("  ", c)
	}
	for _, b := range l.Broken {
		p.paragraph(plain, "  "+b.Invariant+": ", b.Sentence)
	}
	for _, why := range slices.Concat(l.Reasons, l.Breaks) {
		p.paragraph(plain, "  ", why)
	}
	p.Command("  reproduce: ", l.Reproduce)
	p.Line("")
}

// verdictLines prints one line a run, at the end, since a long output scrolls the first lines away.
func (p *Printer) verdictLines(runs []verdict.Run) {
	for _, r := range runs {
		p.verdict(model.NewLead(r))
	}
}

func (p *Printer) verdict(l model.Lead) {
	p.paragraph(exitStyle(l.Exit), l.Glyph+" ", l.Sentence+" (exit "+strconv.Itoa(l.Exit)+")")
}

// run prints the details of a run, and at the end how much traffic the verdict rests on.
func (p *Printer) run(r verdict.Run, several bool) {
	if several {
		p.paragraph(bold, "── ", r.Scenario)
		p.Line("")
	}
	for _, f := range r.Verdict.Findings {
		p.violations(r, f)
	}
	p.invariants(model.Judged(r.Verdict.Findings))
	p.lossTable(r.Verdict.Losses)
	p.errorTable(model.NewFailureTable(r).Errors)
	p.faults(r)
	p.gates(r.Verdict.Gates)
	for _, why := range r.Late {
		p.paragraph(yellow, "Latencies in doubt: ", why)
	}
	p.latencyTable(r.Latency)
	c, cut := r.Counts, ""
	if c.Cut > 0 {
		cut = wording.Count(c.Cut) + " cut short"
	}
	p.paragraph(faint, "", wording.Sentence(" · ", "seed "+strconv.FormatUint(r.Seed, 10), r.Subject,
		wording.Plural(c.Operations, "operation", "operations"), wording.Plural(c.Attempts, "attempt", "attempts"),
		wording.Count(c.Lost)+" lost", cut, wording.Plural(c.Keys, "key", "keys"), "took "+wording.Duration(r.Took)))
	p.Line("")
}

// violations prints the smallest counterexample only; the other formats have all.
func (p *Printer) violations(r verdict.Run, f verdict.Finding) {
	if f.Status != result.Violated {
		return
	}
	n := max(f.Count, int64(len(f.Violations)))
	p.paragraph(red, "✗ ", f.Invariant+" failed: "+wording.Plural(n, "counterexample", "counterexamples"))
	if m := model.MeaningOf(r, f.Invariant); m != "" {
		p.paragraph(faint, "  ", m)
	}
	for i, v := range f.Violations {
		if i == 1 {
			p.paragraph(faint, "  ", wording.Plural(n-1, "more counterexample", "more counterexamples")+"; "+model.HTMLFile+" and "+verdict.File+" have those that were kept")
			break
		}
		p.Example(model.NewExample(r, f, v))
	}
	p.Line("")
}

// Example prints one counterexample: in words, as aligned operations, and with the rows that show it.
func (p *Printer) Example(e model.Example) {
	p.paragraph(bold, "  ", e.Sentence)
	p.paragraph(plain, "  expected  ", e.Expected)
	p.paragraph(plain, "  seen      ", e.Seen)
	p.offer("  or        ", e.Offer)
	if e.Key != "" {
		p.paragraph(plain, "  key       ", e.Key)
	}
	if scope := wording.Sentence(", ", model.UserName(e.User), e.Endpoint); scope != "" {
		p.paragraph(plain, "  scope     ", scope)
	}
	p.attempts(e)
	for _, f := range e.Faults {
		p.paragraph(plain, "  fault     ", f.Title()+", "+f.Interval())
	}
	for _, t := range e.Tables {
		p.rows(t)
	}
}

// attempts marks a loss with a plus after its time: the effect may come later than the client stopped waiting.
func (p *Printer) attempts(e model.Example) {
	if len(e.Attempts) == 0 {
		return
	}
	p.paragraph(plain, "  ", "operations, in ms since the first was sent, "+e.Start()+" into the run (● part of the violation):")
	columns := []model.Column{
		{Head: ""},
		{Head: "op", Right: true},
		{Head: "try", Right: true},
		{Head: "client", Right: true, Optional: true},
		{Head: "replica", Right: true, Optional: true},
		{Head: "sent", Right: true},
		{Head: "done", Right: true},
		{Head: e.AnswerHead()},
		{Head: e.Words.Request, Flexible: true, Optional: true},
	}
	var rows [][]string
	for _, a := range e.Attempts {
		cited := ""
		if a.Cited {
			cited = "●"
		}
		rows = append(rows, []string{
			cited, strconv.FormatInt(a.Op, 10), strconv.Itoa(a.N), strconv.Itoa(a.Operation.Client), strconv.Itoa(a.Replica),
			wording.Millis(a.SentNS), a.Done(), a.Label, a.RequestText(),
		})
	}
	p.table(2, columns, rows, nil)
	if e.More > 0 {
		p.paragraph(plain, "    … and ", wording.Plural(int64(e.More), "more attempt", "more attempts"))
	}
}

// rows prints name=value pairs where a table would be too wide, since a cut value is no evidence.
func (p *Printer) rows(t model.RowTable) {
	p.paragraph(plain, "  ", "rows of "+t.Name+":")
	columns := make([]model.Column, len(t.Columns))
	for i, c := range t.Columns {
		columns[i] = model.Column{Head: c}
	}
	need := 4 + 2*(len(t.Columns)-1)
	for _, w := range columnWidths(columns, t.Rows) {
		need += w
	}
	if need <= p.Width {
		p.table(4, columns, t.Rows, nil)
	} else {
		for _, r := range t.Rows {
			var pairs []string
			for i, c := range t.Columns {
				if r[i] != wording.Dash {
					pairs = append(pairs, c+"="+r[i])
				}
			}
			p.paragraph(plain, "    · ", wording.Sentence("  ", pairs...))
		}
	}
	if t.More > 0 {
		p.paragraph(plain, "    … and ", wording.Plural(int64(t.More), "more row", "more rows"))
	}
}

func (p *Printer) invariants(fs []verdict.Finding) {
	columns := []model.Column{{Head: "status"}, {Head: "invariant"}, {Head: "looked at", Right: true, Optional: true}, {Head: "", Flexible: true}}
	var rows [][]string
	var styles []style
	for _, f := range model.SortFindings(fs) {
		rows = append(rows, []string{wording.Glyphs[f.Status] + " " + wording.StatusWords[f.Status], f.Invariant, model.CountText(f), model.FindingNote(f)})
		styles = append(styles, statusStyle(f.Status))
	}
	if len(rows) > 0 {
		p.table(0, columns, rows, styles)
		p.Line("")
	}
}

func (p *Printer) errorTable(list []model.FailureRow) {
	columns := []model.Column{{Head: "error"}, {Head: "number", Right: true}, {Head: "first", Right: true}, {Head: "last", Right: true}, {Head: "", Flexible: true, Optional: true}}
	var rows [][]string
	for _, f := range list {
		rows = append(rows, []string{f.Label, f.Count, f.First, f.Last, f.Text})
	}
	if len(rows) > 0 {
		p.table(0, columns, rows, nil)
		p.Line("")
	}
}

func (p *Printer) gates(gs []verdict.Gate) {
	columns := []model.Column{
		{Head: "gate"},
		{Head: "", Flexible: true},
		{Head: "limit", Right: true},
		{Head: "value", Right: true},
		{Head: "95 % interval", Right: true},
		{Head: "samples", Right: true},
	}
	var rows [][]string
	var styles []style
	for _, g := range gs {
		rows = append(rows, []string{
			wording.Glyphs[g.Status] + " " + wording.StatusWords[g.Status], g.Name, model.GateLimit(g), model.GateValue(g), model.GateInterval(g), wording.Count(g.Samples),
		})
		styles = append(styles, statusStyle(g.Status))
	}
	if len(rows) > 0 {
		p.table(0, columns, rows, styles)
		p.Line("")
	}
}

func (p *Printer) latencyTable(ls []stats.Summary) {
	columns := []model.Column{{Head: "latency", Flexible: true}, {Head: ""}, {Head: "samples", Right: true, Optional: true}}
	for _, q := range model.ShownQuantiles {
		columns = append(columns, model.Column{Head: wording.Percentile(q), Right: true, Optional: q != 0.99})
	}
	columns = append(columns, model.Column{Head: "max", Right: true})
	var rows [][]string
	for _, s := range ls {
		row := []string{s.Group, string(s.Kind), wording.Count(s.Count)}
		for _, q := range model.ShownQuantiles {
			row = append(row, model.QuantileText(s, q))
		}
		rows = append(rows, append(row, model.FormatMax(s)))
	}
	if len(rows) > 0 {
		p.table(0, columns, rows, nil)
		p.Line("")
	}
}
