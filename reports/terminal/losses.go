package terminal

import (
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// lossTable prints the list as a table, without the users where the width is short.
func (p *Printer) lossTable(l *verdict.Losses) {
	t := model.NewLossTable(l, model.MostLostTerminal)
	if t == nil {
		return
	}
	p.paragraph(bold, "", t.Title)
	p.paragraph(faint, "  ", t.Stated)
	columns := []model.Column{
		{Head: "key"},
		{Head: "endpoint", Flexible: true},
		{Head: "order", Right: true},
		{Head: "at", Right: true},
		{Head: "before fault", Right: true},
		{Head: "afterwards", Optional: true},
		{Head: "user", Right: true, Optional: true},
	}
	var rows [][]string
	for _, r := range t.Rows {
		rows = append(rows, []string{r.Key, r.Endpoint, wording.CutCounted(r.Order, 20), r.Acknowledged, r.Before, r.Afterwards, r.User})
	}
	if len(rows) > 0 {
		p.table(2, columns, rows, nil)
	}
	if t.More > 0 {
		p.paragraph(plain, "  … and ", wording.Count(t.More)+" more in "+model.HTMLFile+" and "+verdict.File)
	}
	p.Line("")
}
