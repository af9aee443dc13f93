package terminal

import (
	"io"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// WriteConformanceText writes the table for people at a terminal, and then what is wrong and how to see it.
func WriteConformanceText(w io.Writer, t Terminal, c verdict.Conformance) error {
	p := NewPrinter(t)
	c = model.EscapeResult(c)
	var rows [][]string
	var styles []style
	for _, r := range c.Requirements {
		rows = append(rows, []string{model.RowSymbol(r) + " " + string(r.Result), string(r.Level), r.Section, r.Text})
		styles = append(styles, statusStyle(model.RowStatus(r)))
	}
	p.table(0, []model.Column{{Head: "result"}, {Head: "level"}, {Head: "section"}, {Head: "requirement", Flexible: true}}, rows, styles)
	for _, r := range c.Requirements {
		if r.Result == verdict.Passed {
			continue
		}
		p.Line("")
		p.paragraph(statusStyle(model.RowStatus(r)), model.RowSymbol(r)+" ", r.Text+": "+r.Why)
		if r.Result == verdict.NotTested {
			continue
		}
		for _, e := range r.Exchanges {
			p.paragraph(plain, "    ", e.Sent)
			p.paragraph(plain, "    → ", e.Answer)
		}
	}
	for _, why := range c.Doubts {
		p.Line("")
		p.paragraph(yellow, "? ", why)
	}
	p.Line("")
	p.paragraph(exitStyle(c.Exit()), wording.ExitGlyphs[c.Exit()]+" ", c.Sentence())
	return p.write(w)
}
