package terminal

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"

	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// writeService writes the benchmark of services for a terminal, with its findings last.
func writeService(w io.Writer, t Terminal, r bench.Result) error {
	p := NewPrinter(t)
	if costs := model.CostTable(r); len(costs.Rows) > 0 {
		p.table(0, costs.Columns, costs.Rows, nil)
		p.Line("")
	}
	sections := model.ServiceSections(r)
	if len(r.Further) > 0 { // the page has them
		sections = nil
	}
	for _, s := range sections {
		p.serviceSection(s)
	}
	for _, n := range model.ServiceNotes(r) {
		p.paragraph(yellow, "· ", n)
	}
	if len(sections) > 0 {
		p.paragraph(faint, "", model.ServiceLegend)
	}
	p.paragraph(faint, "", model.ServiceHead(r))
	p.Line("")
	return p.finishService(w, model.ServiceFindings(r))
}

// WriteServiceComparison writes the comparison of two saved benchmarks of services for a terminal.
func WriteServiceComparison(w io.Writer, t Terminal, before, after bench.Service, changes []bench.RequestChange) error {
	p := NewPrinter(t)
	section := model.ChangeSection(changes, before.Targets[0], after.Targets[0])
	section.Title = wording.Sentence(": ", after.Targets[0].Route, section.Title)
	p.serviceSection(section)
	p.paragraph(yellow, "· ", "The two were measured at different times, so a change of the machine counts as a change of the service. "+
		"To let them take turns, use idemstorm bench claim --target FILE --baseline FILE.")
	return p.finishService(w, model.GateFindings(changes, "p99"))
}

func (p *Printer) finishService(w io.Writer, findings []model.ServiceFinding) error {
	for _, f := range findings {
		p.paragraph(statusStyle(f.Status), wording.Glyphs[f.Status]+" ", f.Text)
	}
	if _, err := io.WriteString(w, p.Text.String()); err != nil {
		return fmt.Errorf("write the benchmark: %w", err)
	}
	return nil
}

func (p *Printer) serviceSection(s model.ServiceSection) {
	p.paragraph(bold, "── ", s.Title)
	for _, line := range s.Lines {
		p.paragraph(plain, "", line)
	}
	tables := slices.Clone(s.Tables)
	for _, trace := range s.Traces {
		if len(trace.Statements) > 0 {
			tables = append(tables, statementTable(trace))
		}
	}
	for _, t := range tables {
		p.Line("")
		p.table(0, t.Columns, t.Rows, nil)
	}
	p.Line("")
}

// shownStatements is how many statements of a request the terminal lists.
const shownStatements = 12

// statementTable lists the claim and the slowest statements, in their order.
func statementTable(trace bench.Trace) model.ServiceTable {
	all := trace.Statements
	slowest := slices.SortedStableFunc(slices.Values(all), func(a, b bench.Statement) int { return cmp.Compare(b.Times.Mean, a.Times.Mean) })
	least := slowest[min(len(all), shownStatements)-1].Times.Mean
	t := model.NewServiceTable(model.RequestWords[trace.Kind], "p50", "p90", "p99", "max")
	for i, s := range all {
		if s.Claim || s.Times.Mean >= least {
			t.Add(fmt.Sprintf("%*d %s", len(strconv.Itoa(len(all))), i+1, model.Claimed(s.Text, s.Claim)), model.TimeCells(s.Times))
		}
	}
	if hidden := len(all) - len(t.Rows); hidden > 0 {
		t.Add(fmt.Sprintf("and %d quicker ones, which the page shows", hidden), make([]string, 4))
	}
	return t
}
