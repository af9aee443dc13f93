package terminal

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// faults prints two tables, since one would be too wide for a terminal: the requests that each fault struck, and the results for their keys.
func (p *Printer) faults(r verdict.Run) {
	rows := model.FaultRows(r)
	if len(rows) == 0 {
		return
	}
	var struck, results [][]string
	var styles []style
	for _, f := range rows {
		a := f.Answers
		counts := []int64{a.OK, a.Conflict, a.Unavailable, a.Failed, a.None, a.Other}
		if r.Consumer {
			counts = f.Settlements()
		}
		row := []string{f.Number(), f.Title(), f.From(), f.Until(), wording.Count(f.Hits), wording.Count(f.Attempts)}
		for _, n := range counts {
			row = append(row, wording.Count(n))
		}
		struck = append(struck, row)
		results = append(results, []string{
			f.Number(), wording.Count(f.Keys), wording.Count(f.Shared), f.Open(), f.Settled(), f.Errors(), f.ExecutedTwice(), f.AckedAndLost(), f.NeverSettled(),
		})
		if f.HasViolation() {
			styles = append(styles, red)
		} else {
			styles = append(styles, plain)
		}
	}
	columns := requestColumns
	if r.Consumer {
		columns = deliveryColumns
	}
	p.table(0, columns, struck, styles)
	p.Line("")
	p.table(0, resultColumns, results, styles)
	if note := model.SharedKeysNote(r); note != "" {
		p.paragraph(faint, "", note)
	}
	for _, c := range model.FaultInvariants(r) {
		for _, example := range c.Examples {
			p.paragraph(red, "  ", c.Invariant+" in fault "+example)
		}
	}
	p.Line("")
}

var requestColumns = []model.Column{
	{Head: "fault"},
	{Head: "", Flexible: true},
	{Head: "from", Right: true},
	{Head: "to", Right: true},
	{Head: "hits", Right: true, Optional: true},
	{Head: "requests", Right: true},
	{Head: "2xx", Right: true},
	{Head: "409/425", Right: true, Optional: true},
	{Head: "503", Right: true},
	{Head: "5xx", Right: true, Optional: true},
	{Head: "none", Right: true, Optional: true},
	{Head: "else", Right: true, Optional: true},
}

var deliveryColumns = slices.Concat(requestColumns[:5], []model.Column{
	{Head: "deliveries", Right: true},
	{Head: "acknowledged", Right: true},
	{Head: "requeued", Right: true, Optional: true},
	{Head: "dead-lettered", Right: true, Optional: true},
	{Head: "not settled", Right: true, Optional: true},
})

var resultColumns = []model.Column{
	{Head: "fault"},
	{Head: "keys", Right: true},
	{Head: "shared", Right: true, Optional: true},
	{Head: "unsettled", Right: true, Optional: true},
	{Head: "settled after", Right: true, Optional: true},
	{Head: "errors ended after", Right: true, Optional: true},
	{Head: "executed twice", Right: true},
	{Head: "lost", Right: true},
	{Head: "stuck", Right: true},
}
