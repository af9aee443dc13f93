package terminal

import (
	"fmt"
	"io"
	"strings"

	"github.com/idemstorm/idemstorm/reports/model"
)

// Listed is one line of a listing: short cells that are aligned, and a text.
type Listed struct {
	Cells []string
	Text  string
}

// leastText is the least width of a text beside its cells. With less room it goes below them.
const leastText = 40

// WriteList aligns the cells and wraps the texts. If the width is not known, each entry is one line, for other programs.
func WriteList(w io.Writer, t Terminal, entries []Listed) error {
	if len(entries) == 0 {
		return nil
	}
	columns := make([]model.Column, len(entries[0].Cells))
	var rows [][]string
	for _, e := range entries {
		rows = append(rows, e.Cells)
	}
	widths := columnWidths(columns, rows)
	indent := 2 * len(widths)
	for _, n := range widths {
		indent += n
	}
	p := NewPrinter(t)
	for _, e := range entries {
		var head strings.Builder
		for i, cell := range e.Cells {
			fmt.Fprintf(&head, "%-*s  ", widths[i], cell)
		}
		switch {
		case t.Width == 0:
			p.Line(head.String() + e.Text)
		case t.Width-indent < leastText:
			p.Line(head.String())
			p.paragraph(plain, "    ", e.Text)
		default:
			p.paragraph(plain, head.String(), e.Text)
		}
	}
	if _, err := io.WriteString(w, p.Text.String()); err != nil {
		return fmt.Errorf("write the list: %w", err)
	}
	return nil
}
