package reports

import (
	"bytes"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"github.com/idemstorm/idemstorm/harness/atomicfile"
	"github.com/idemstorm/idemstorm/harness/schedule"
	"github.com/idemstorm/idemstorm/harness/verdict"
)

const (
	shownOrders   = 3 // serial orders that a terminal has room for
	comparedLines = 5 // of one text in the comparison; what is longer ends in …
)

// writeComparison writes how a schedule ended beside the ends of the serial orders. What differs from all of them is marked.
func writeComparison(b *bytes.Buffer, c schedule.Comparison) {
	if len(c.Lines) == 0 {
		if c.As != "" {
			fmt.Fprintf(b, "\nIn the end everything is as after %s.\n", c.As)
		}
		return
	}
	orders := c.Orders[:min(len(c.Orders), shownOrders)]
	l := laneText{out: b, width: (columns - numberCols) / (len(orders) + 2)}
	row := func(mark string, texts ...string) {
		cells := make([][]string, len(texts))
		for i, text := range texts {
			cells[i] = wrapLines(text, l.width-2, comparedLines)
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
		fmt.Fprintf(b, "    The report (--out) has %s more.\n", plural(int64(more), "serial order", "serial orders"))
	}
}

// WritePairs lists the pairs of endpoints, the worst first.
func WritePairs(w io.Writer, p schedule.Pairs) error {
	p = escapeResult(p)
	var b bytes.Buffer
	fmt.Fprintf(&b, "%s\n", p.Name)
	var gaps []string // of the pairs that have passed
	for _, pair := range p.Pairs {
		exit := pair.Result.Exit()
		if exit == verdict.ExitHeld {
			gaps = schedule.AddNew(gaps, pair.Result.NotChecked...)
		}
		fmt.Fprintf(&b, "%s %s", exitGlyphs[exit], strings.Join(pair.Endpoints, " and "))
		if damage := pair.Damage(); damage > 0 {
			fmt.Fprintf(&b, ": %s", damage)
		}
		b.WriteByte('\n')
		if exit != verdict.ExitHeld {
			for _, line := range wrapLines(pair.Sentence(), columns-4, 4) {
				fmt.Fprintf(&b, "    %s\n", line)
			}
		}
		if exit == verdict.ExitInconclusive {
			for _, why := range pair.Result.Open {
				for _, line := range wrapLines("open: "+schedule.OneLine(why), columns-4, 4) {
					fmt.Fprintf(&b, "    %s\n", line)
				}
			}
		}
	}
	for _, gap := range coverage(nil, gaps) {
		fmt.Fprintln(&b, strings.Join(wrapLines(gap, columns-2, 2), "\n  "))
	}
	fmt.Fprintf(&b, "%s\n", p.Sentence())
	_, err := w.Write(b.Bytes())
	return err
}

// pairsPage is the model of the list of pairs.
type pairsPage struct {
	pageHead
	Lead  lead
	Pairs schedule.Pairs
	Leads []lead
}

// SavePairsHTML writes the page into a folder that exists.
func SavePairsHTML(dir string, pairs schedule.Pairs) error {
	return atomicfile.Write(filepath.Join(dir, HTMLFile), func(w io.Writer) error { return WritePairsHTML(w, pairs) })
}

// WritePairsHTML writes the list of pairs as one page, with a link to the report of each.
func WritePairsHTML(w io.Writer, pairs schedule.Pairs) error {
	pairs = escapeResult(pairs)
	exit := pairs.Exit()
	p := pairsPage{Pairs: pairs, Lead: lead{
		Exit: exit, Word: exitWords[exit], Glyph: exitGlyphs[exit], Meaning: orderMeanings[exit], Sentence: capitalize(pairs.Summary()), Reproduce: pairs.Command,
	}}
	for _, pair := range pairs.Pairs {
		p.Leads = append(p.Leads, explorationLead(pair.Result))
	}
	p.pageHead = newPageHead(strings.ToUpper(p.Lead.Word)+": "+pairs.Name+" – Idemstorm", stylesheet)
	if err := pages().ExecuteTemplate(w, "pairs", p); err != nil {
		return fmt.Errorf("write HTML report: %w", err)
	}
	return nil
}
