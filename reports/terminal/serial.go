package terminal

import (
	"fmt"
	"io"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/wording"
)

const (
	shownOrders   = 3 // serial orders that a terminal has room for
	comparedLines = 5 // of one text in the comparison; what is longer ends in …
)

// writeComparison writes how a schedule ended beside the ends of the serial orders. What differs from all of them is marked.
func writeComparison(b *sheet, c schedule.Comparison) {
	if len(c.Lines) == 0 {
		if c.As != "" {
			fmt.Fprintf(b, "\nIn the end everything is as after %s.\n", c.As)
		}
		return
	}
	orders := c.Orders[:min(len(c.Orders), shownOrders)]
	l := laneText{out: b, width: (b.columns - model.NumberCols) / (len(orders) + 2)}
	row := func(mark string, texts ...string) {
		cells := make([][]string, len(texts))
		for i, text := range texts {
			cells[i] = wording.WrapLines(text, l.width-2, comparedLines)
		}
		l.rows(mark, cells, nil)
	}
	b.WriteByte('\n')
	row("", append([]string{"IN THE END", "THIS ORDER"}, orders...)...)
	for _, line := range c.Lines {
		mark := ""
		if line.Differs {
			mark = " ✗"
		}
		row(mark, append([]string{line.What, line.Here}, line.Then[:len(orders)]...)...)
	}
	if more := len(c.Orders) - len(orders); more > 0 {
		fmt.Fprintf(b, "    The report (--out) has %s more.\n", wording.Plural(int64(more), "serial order", "serial orders"))
	}
}

// WritePairs lists the pairs of endpoints, the worst first.
func WritePairs(w io.Writer, p schedule.Pairs) error {
	p = model.EscapeResult(p)
	b := newSheet(w)
	fmt.Fprintf(b, "%s\n", p.Name)
	var gaps []string // of the pairs that have passed
	for _, pair := range p.Pairs {
		exit := pair.Result.Exit()
		if exit == verdict.ExitHeld {
			gaps = schedule.AddNew(gaps, pair.Result.NotChecked...)
		}
		fmt.Fprintf(b, "%s %s", wording.ExitGlyphs[exit], strings.Join(pair.Endpoints, " and "))
		if damage := pair.Damage(); damage > 0 {
			fmt.Fprintf(b, ": %s", damage)
		}
		b.WriteByte('\n')
		if exit != verdict.ExitHeld {
			for _, line := range wording.WrapLines(pair.Sentence(), b.columns-4, 4) {
				fmt.Fprintf(b, "    %s\n", line)
			}
		}
		if exit == verdict.ExitInconclusive {
			for _, why := range pair.Result.Open {
				for _, line := range wording.WrapLines("open: "+schedule.OneLine(why), b.columns-4, 4) {
					fmt.Fprintf(b, "    %s\n", line)
				}
			}
		}
	}
	for _, gap := range model.Coverage(nil, gaps) {
		fmt.Fprintln(b, strings.Join(wording.WrapLines(gap, b.columns-2, 2), "\n  "))
	}
	fmt.Fprintf(b, "%s\n", p.Sentence())
	_, err := w.Write(b.Bytes())
	return err
}
