package terminal

import (
	"io"

	"github.com/idemstorm/idemstorm/reports/model"
)

// WriteBaseline writes the differences from a baseline in one table.
func WriteBaseline(w io.Writer, t Terminal, b model.Baseline) error {
	p := NewPrinter(t)
	table := model.NewBaselineTable(b)
	p.Line("")
	p.paragraph(bold, "", table.Title)
	var rows [][]string
	var styles []style
	for _, d := range table.Rows {
		rows = append(rows, []string{d.Change(), d.Scenario, d.What, d.Before, d.Now, d.Ratio})
		styles = append(styles, trendStyle(d.Trend))
	}
	columns := []model.Column{
		{Head: "change"},
		{Head: "scenario"},
		{Head: "", Flexible: true},
		{Head: "baseline", Right: true},
		{Head: "now", Right: true},
		{Head: "ratio", Right: true, Optional: true},
	}
	if len(rows) > 0 {
		p.table(0, columns, rows, styles)
	}
	for _, note := range table.Notes {
		p.paragraph(faint, "", note)
	}
	return p.write(w)
}
