package terminal

import (
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// style is how a piece of text stands out on a terminal that can show it.
type style string

// The styles are ANSI SGR parameters.
const (
	plain  style = ""
	bold   style = "1"
	faint  style = "2"
	red    style = "1;31"
	green  style = "32"
	yellow style = "1;33"
)

// Printer lays text out in a fixed width: paragraphs, tables and commands. Its text is complete without colour.
type Printer struct {
	Width int
	color bool
	Text  strings.Builder
}

// Line has no trailing space, so that logs and golden files stay comparable.
func (p *Printer) Line(s string) {
	p.Text.WriteString(strings.TrimRight(s, " "))
	p.Text.WriteByte('\n')
}

// styleText works on text that was measured before: escapes have no width.
func (p *Printer) styleText(st style, s string) string {
	if !p.color || st == plain || s == "" {
		return s
	}
	return "\x1b[" + string(st) + "m" + s + "\x1b[0m"
}

// paragraph wraps text behind a label; the lines after the first are indented by the label's width.
func (p *Printer) paragraph(st style, label, text string) {
	indent := strings.Repeat(" ", ansi.StringWidth(label))
	for i, l := range wording.Wrap(text, p.Width-len(indent)) {
		if i > 0 {
			label = indent
		}
		p.Line(label + p.styleText(st, l))
	}
}

// Command shows a command line so that what is copied still runs: it is broken only at spaces outside quotes, by a
// backslash.
func (p *Printer) Command(label, text string) {
	indent := strings.Repeat(" ", ansi.StringWidth(label))
	for _, l := range wording.WrapCommand(text, p.Width-len(indent)) {
		p.Line(label + p.styleText(bold, l))
		label = indent + "  "
	}
}

// flexibleWidth is what a flexible column keeps before optional ones are dropped.
const flexibleWidth = 14

// table aligns rows under their heads, each line indented; a cell that cannot fit is elided in its middle. A style that is
// given for a row applies to its first cell.
func (p *Printer) table(indent int, columns []model.Column, rows [][]string, styles []style) {
	// Leave optional columns out, the last first, until the others fit.
	for i := len(columns) - 1; i >= 0; i-- {
		if !columns[i].Optional {
			continue
		}
		need := indent + 2*(len(columns)-1)
		for j, w := range columnWidths(columns, rows) {
			if columns[j].Flexible {
				w = min(w, flexibleWidth)
			}
			need += w
		}
		if need <= p.Width {
			break
		}
		columns = slices.Delete(slices.Clone(columns), i, i+1)
		rows = slices.Clone(rows)
		for r := range rows {
			rows[r] = slices.Delete(slices.Clone(rows[r]), i, i+1)
		}
	}

	// Each column is as wide as its cells need. If that is too much, the flexible one is narrowed, and then the widest.
	widths := columnWidths(columns, rows)
	over := indent + 2*(len(columns)-1) - p.Width
	for _, w := range widths {
		over += w
	}
	for i, c := range columns {
		if c.Flexible && over > 0 {
			cut := min(over, max(0, widths[i]-flexibleWidth))
			widths[i] -= cut
			over -= cut
		}
	}
	for ; over > 0 && slices.Max(widths) > 1; over-- {
		widths[slices.Index(widths, slices.Max(widths))]--
	}

	head := make([]string, len(columns))
	for i, c := range columns {
		head[i] = c.Head
	}
	if strings.Join(head, "") != "" {
		p.row(indent, columns, widths, head, faint)
	}
	for i, r := range rows {
		st := plain
		if i < len(styles) {
			st = styles[i]
		}
		p.row(indent, columns, widths, r, st)
	}
}

// row pads before it paints.
func (p *Printer) row(indent int, columns []model.Column, widths []int, cells []string, first style) {
	var b strings.Builder
	b.WriteString(strings.Repeat(" ", indent))
	for i, c := range cells {
		c = wording.CutMiddle(c, widths[i])
		pad := strings.Repeat(" ", max(0, widths[i]-ansi.StringWidth(c)))
		if i == 0 || first == faint {
			c = p.styleText(first, c)
		}
		if columns[i].Right {
			c, pad = pad, c
		}
		b.WriteString(c + pad)
		if i < len(cells)-1 {
			b.WriteString("  ")
		}
	}
	p.Line(b.String())
}

// columnWidths is the width that each column's widest cell needs.
func columnWidths(columns []model.Column, rows [][]string) []int {
	widths := make([]int, len(columns))
	for i, c := range columns {
		widths[i] = ansi.StringWidth(c.Head)
		for _, r := range rows {
			widths[i] = max(widths[i], ansi.StringWidth(r[i]))
		}
	}
	return widths
}

// FileWidth is the line width of text in files, such as that of a failure in JUnit.
const FileWidth = 120
