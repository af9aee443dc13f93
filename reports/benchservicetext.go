package reports

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/verdict"
)

// serviceFinding is one line of the result of a benchmark of services.
type serviceFinding struct {
	Status verdict.Status
	Text   string
}

// serviceFindings are the lines that decide the exit code.
func serviceFindings(s *bench.Service) (out []serviceFinding) {
	for _, m := range s.Targets {
		name, once := "", m.Once
		if len(s.Targets) > 1 {
			name = m.File + ": "
		}
		switch once.Status {
		case verdict.Held:
			out = append(out, serviceFinding{once.Status, fmt.Sprintf("%sAt most one execution for each of %s. Checked after each stage: %s.",
				name, plural(int64(once.Keys), "key", "keys"), strings.Join(once.By, ", and "))})
		case verdict.Violated:
			out = append(out, serviceFinding{once.Status, fmt.Sprintf("%s%s. A service that executes twice gets no figures; idemstorm test shows the cause.",
				name, strings.TrimSuffix(once.Why, "."))})
		default:
			out = append(out, serviceFinding{verdict.Inconclusive, name + "At most one execution is not proven: " + cmp.Or(once.Why, "nothing was checked") + "."})
		}
		for _, kind := range []bench.RequestKind{bench.FirstRequest, bench.ReplayRequest} {
			if l, _ := m.Find(kind); l.Unreliable() {
				out = append(out, serviceFinding{verdict.Inconclusive, name + capitalize(requestWords[kind]) + ": " + failureText(l) + "."})
			}
		}
	}
	if s.Exit() == verdict.ExitViolated {
		return out
	}
	return append(out, gateFindings(s.Changes(), "typical latency")...)
}

func gateFindings(changes []bench.RequestChange, figure string) (out []serviceFinding) {
	for _, c := range changes {
		what, limit := "The "+figure+" of a "+requestWords[c.Kind], meanText(100*c.Gate.Limit)+" %"
		switch c.Gate.Status {
		case verdict.Held:
			out = append(out, serviceFinding{verdict.Held, what + " is within " + limit + " of the baseline."})
		case verdict.Violated:
			out = append(out, serviceFinding{verdict.Violated, what + " is more than " + limit + " above the baseline."})
		case verdict.Inconclusive:
			out = append(out, serviceFinding{verdict.Inconclusive, what + " cannot be judged: " + c.Gate.Why + ". Try a longer --time, or a lower --rate."})
		}
	}
	return out
}

// serviceNotes are the limits of a result.
func serviceNotes(r bench.Result) (out []string) {
	if r.Interrupted {
		out = append(out, "It was interrupted: the figures are those of the stages that had ended.")
	}
	for _, n := range r.Notes {
		out = append(out, n+".")
	}
	for _, m := range r.Service.Targets {
		notes := slices.Clone(m.Notes)
		for _, what := range m.Once.NotChecked {
			if m.Once.Status != verdict.Violated {
				notes = append(notes, "Not checked: "+what)
			}
		}
		for _, n := range notes {
			if n = strings.TrimSuffix(n, ".") + "."; !slices.Contains(out, n) {
				out = append(out, n)
			}
		}
	}
	return out
}

const serviceLegend = "Latencies count from when a request was due. Changes are those of the typical latency (the geometric mean), " +
	"paired by round, with their 95 % interval. ≈: within the noise; ?: fewer than 6 rounds; –: too few samples (p90 takes 36, p99 368)."

func serviceHead(r bench.Result) string {
	m := r.Service.Targets[0]
	return sentence(" · ", m.Name, m.File, "seed "+strconv.FormatUint(r.Seed, 10), "took "+duration(r.Took))
}

// writeService writes the benchmark of services for a terminal, with its findings last.
func writeService(w io.Writer, t Terminal, r bench.Result) error {
	p := t.printer()
	sections := serviceSections(r)
	for _, s := range sections {
		p.serviceSection(s)
	}
	for _, n := range serviceNotes(r) {
		p.paragraph(yellow, "· ", n)
	}
	if len(sections) > 0 {
		p.paragraph(faint, "", serviceLegend)
	}
	p.paragraph(faint, "", serviceHead(r))
	p.line("")
	return p.finishService(w, serviceFindings(r.Service))
}

// WriteServiceComparison writes the comparison of two saved benchmarks of services for a terminal.
func WriteServiceComparison(w io.Writer, t Terminal, before, after bench.Service, changes []bench.RequestChange) error {
	p := t.printer()
	p.serviceSection(changeSection(changes, before.Targets[0], after.Targets[0]))
	p.paragraph(yellow, "· ", "The two were measured at different times, so a change of the machine counts as a change of the service. "+
		"To let them take turns, use idemstorm bench claim --target FILE --baseline FILE.")
	return p.finishService(w, gateFindings(changes, "p99"))
}

func (p *printer) finishService(w io.Writer, findings []serviceFinding) error {
	for _, f := range findings {
		p.paragraph(statusStyle(f.Status), glyphs[f.Status]+" ", f.Text)
	}
	if _, err := io.WriteString(w, p.text.String()); err != nil {
		return fmt.Errorf("write the benchmark: %w", err)
	}
	return nil
}

func (p *printer) serviceSection(s serviceSection) {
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
		p.line("")
		p.table(0, t.Columns, t.Rows, nil)
	}
	p.line("")
}

// shownStatements is how many statements of a request the terminal lists.
const shownStatements = 12

// statementTable lists the claim and the slowest statements, in their order.
func statementTable(trace bench.Trace) serviceTable {
	all := trace.Statements
	slowest := slices.SortedStableFunc(slices.Values(all), func(a, b bench.Statement) int { return cmp.Compare(b.Times.Mean, a.Times.Mean) })
	least := slowest[min(len(all), shownStatements)-1].Times.Mean
	t := newServiceTable(requestWords[trace.Kind], "p50", "p90", "p99", "max")
	for i, s := range all {
		if s.Claim || s.Times.Mean >= least {
			t.add(fmt.Sprintf("%*d %s", len(strconv.Itoa(len(all))), i+1, claimed(s.Text, s.Claim)), timeCells(s.Times))
		}
	}
	if hidden := len(all) - len(t.Rows); hidden > 0 {
		t.add(fmt.Sprintf("and %d quicker ones, which the page shows", hidden), make([]string, 4))
	}
	return t
}

// writeServiceGoBench writes the typical latency of each round in Go's benchmark format.
func writeServiceGoBench(b *strings.Builder, s *bench.Service) {
	for i, m := range s.Targets {
		for _, l := range m.Latency {
			for _, round := range l.Rounds {
				if round.Typical > 0 {
					fmt.Fprintf(b, "BenchmarkService/file=%s/request=%s 1 %d typical-ns\n", []string{"target", "baseline"}[i], l.Kind, round.Typical)
				}
			}
		}
	}
}
