package reports

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/verdict"
)

// serviceSection is one part of the benchmark of a service, for the terminal and for the page.
type serviceSection struct {
	Title  string
	Lines  []string // what the figures say
	Tables []serviceTable

	Traces []bench.Trace     // shown as statements
	Search *bench.RateSearch // drawn on the page
	Curves []bench.Latency   // drawn on the page
}

// serviceTable is a table whose first column names its rows.
type serviceTable struct {
	Columns []column
	Rows    [][]string
}

func newServiceTable(first string, others ...string) serviceTable {
	t := serviceTable{Columns: []column{{Head: first, Flexible: true}}}
	for _, head := range others {
		t.Columns = append(t.Columns, column{Head: head, Right: true, Optional: head == "p90" || head == "max"})
	}
	return t
}

func (t *serviceTable) add(first string, cells ...[]string) {
	t.Rows = append(t.Rows, append([]string{first}, slices.Concat(cells...)...))
}

var requestWords = map[bench.RequestKind]string{
	bench.FirstRequest: "first request", bench.ReplayRequest: "replay", bench.DuplicateRequest: "concurrent duplicate",
	bench.KeylessRequest: "without a key", bench.ProxiedRequest: "first, behind the proxy",
}

// percentileCell is a dash where the samples do not suffice.
func percentileCell(t bench.Times, q float64) string {
	if v, known := t.Quantile(q); known {
		return duration(v)
	}
	return dash
}

// timeCells are the columns p50, p90, p99 and max.
func timeCells(t bench.Times) []string {
	most := dash
	if t.Count > 0 {
		most = duration(t.Max)
	}
	return []string{percentileCell(t, 0.5), percentileCell(t, 0.9), percentileCell(t, 0.99), most}
}

// serviceSections describes all targets. A service that has executed a key twice gets no figures.
func serviceSections(r bench.Result) (out []serviceSection) {
	s := r.Service
	for i, m := range s.Targets {
		if m.Once.Status == verdict.Violated {
			continue
		}
		for _, section := range []serviceSection{
			latencySection(r, m), costSection(m), contentionSection(m.Contention), stormSection(m.Storm), rateSection(m.Search),
		} {
			if len(section.Lines)+len(section.Tables) == 0 {
				continue
			}
			if len(s.Targets) > 1 {
				section.Title = []string{"Target", "Baseline"}[i] + ": " + strings.ToLower(section.Title)
			}
			out = append(out, section)
		}
	}
	if changes := s.Changes(); len(changes) > 0 && s.Exit() != verdict.ExitViolated {
		out = append(out, changeSection(changes, s.Targets[1], s.Targets[0]))
	}
	return out
}

func latencySection(r bench.Result, m bench.Measured) serviceSection {
	first, found := m.Find(bench.FirstRequest)
	if !found {
		return serviceSection{}
	}
	s := serviceSection{Title: "Latency", Curves: m.Latency}
	s.Lines = append(s.Lines, fmt.Sprintf("%s requests a second in all, in %s. Noise floor: %s.",
		rateText(r.Service.Rate), plural(int64(r.Runs), "round", "rounds"), noiseText(first.Noise())))
	t := newServiceTable("request", "count", "p50", "p90", "p99", "max", "against first")
	for _, l := range m.Latency {
		against := ""
		if l.Kind != bench.FirstRequest {
			against = differenceText(l.Against(first))
		}
		t.add(requestWords[l.Kind], []string{count(l.Summary.Count)}, timeCells(bench.TimesOf(l.Summary)), []string{against})
		if l.Conflicts > 0 {
			s.Lines = append(s.Lines, fmt.Sprintf("%s: %s of %s answers were conflicts.",
				capitalize(requestWords[l.Kind]), count(l.Conflicts), count(l.Summary.Count)))
		}
		if l.Failed > 0 {
			s.Lines = append(s.Lines, capitalize(requestWords[l.Kind])+": "+failureText(l)+".")
		}
	}
	s.Tables = append(s.Tables, t)
	return s
}

func failureText(l bench.Latency) string {
	return fmt.Sprintf("%s of %s failed, and their times are left out; the first: %s", count(l.Failed), count(l.Failed+l.Summary.Count), l.Failure)
}

// addedText says how much longer the typical latency of some requests is than that of others; "" if either is not known.
func addedText(m bench.Measured, kind, base bench.RequestKind) string {
	with, _ := m.Find(kind)
	without, _ := m.Find(base)
	e := with.Against(without)
	if e.Ratio.Runs == 0 {
		return ""
	}
	by := func(ratio float64) string { return signedTime(time.Duration(float64(without.Typical()) * (ratio - 1))) }
	switch e.Verdict {
	case bench.NoVerdict:
		return by(e.Ratio.Value) + " (too few rounds for an interval)"
	case bench.WithinNoise:
		return by(e.Ratio.Value) + " (within the noise)"
	}
	return fmt.Sprintf("%s (%s to %s)", by(e.Ratio.Value), by(e.Ratio.Low), by(e.Ratio.High))
}

func signedTime(d time.Duration) string {
	if d > 0 {
		return "+" + duration(d)
	}
	return duration(d)
}

func costSection(m bench.Measured) serviceSection {
	s := serviceSection{Title: "What the protection costs", Traces: m.Traces}
	if added := addedText(m, bench.FirstRequest, bench.KeylessRequest); added != "" {
		s.Lines = append(s.Lines, "A key changes the typical latency by "+added+".")
	}
	if len(m.Traces) == 0 {
		return s
	}
	s.Lines = append(s.Lines, "Claim: "+m.Claim+".")
	if added := addedText(m, bench.ProxiedRequest, bench.FirstRequest); added != "" {
		s.Lines = append(s.Lines, "The times in this section include the recording proxy. It changes the typical first request by "+added+".")
	} else {
		s.Lines = append(s.Lines, "The times in this section include the recording proxy.")
	}
	if opened := m.Traces[0].Connections; opened >= 0.5 {
		s.Lines = append(s.Lines, fmt.Sprintf("New connections to a store for each request: %s. Their log-in counts as time outside statements.", meanText(opened)))
	}
	t := newServiceTable("one at a time", "count", "round trips", "commits", "p50", "outside statements")
	for _, trace := range m.Traces {
		t.add(requestWords[trace.Kind], []string{
			count(trace.Total.Count), meanText(trace.RoundTrips), meanText(trace.Commits),
			percentileCell(trace.Total, 0.5), percentileCell(trace.Outside, 0.5),
		})
	}
	s.Tables = append(s.Tables, t)
	return s
}

// meanText has one decimal, unless the number is whole.
func meanText(v float64) string { return strings.TrimSuffix(strconv.FormatFloat(v, 'f', 1, 64), ".0") }

func claimed(text string, claim bool) string {
	if claim {
		return "[claim] " + text
	}
	return text
}

func contentionSection(c *bench.Contention) serviceSection {
	if c == nil {
		return serviceSection{}
	}
	s := serviceSection{Title: "Lock waits of duplicates"}
	if len(c.Statements) == 0 {
		s.Lines = []string{fmt.Sprintf("With %d requests at one instant, no duplicate waits in an SQL statement.", c.Duplicates)}
		return s
	}
	s.Lines = append(s.Lines, fmt.Sprintf(
		"With %d requests at one instant, a duplicate spends %s more in statements that take locks (median of %s; at most %s).",
		c.Duplicates, percentileCell(c.Wait, 0.5), plural(c.Wait.Count, "key", "keys"), duration(c.Wait.Max)))
	t := newServiceTable("statement", "share", "p50 alone", "p50", "p90", "p99", "max")
	for _, w := range c.Statements {
		t.add(claimed(w.Text, w.Claim), []string{fmt.Sprintf("%.0f %%", 100*w.Share), duration(w.Alone)}, timeCells(w.Times))
	}
	s.Tables = append(s.Tables, t)
	return s
}

func stormSection(storm *bench.Storm) serviceSection {
	if storm == nil {
		return serviceSection{}
	}
	quiet, during := bench.TimesOf(storm.Quiet.Summary), bench.TimesOf(storm.During.Summary)
	line := fmt.Sprintf("One key gets %s requests a second, %d at a time.", rateText(storm.StormRate), storm.Burst)
	for _, q := range []float64{0.99, 0.9, 0.5} {
		if a, b := percentileCell(quiet, q), percentileCell(during, q); a != dash && b != dash {
			line += fmt.Sprintf(" The %s of other keys goes from %s to %s.", percentile(q), a, b)
			break
		}
	}
	t := newServiceTable("other keys, "+rateText(storm.Rate)+" a second", "count", "p50", "p90", "p99", "max", "failed", "change")
	t.add("without the storm", []string{count(quiet.Count)}, timeCells(quiet), []string{count(storm.Quiet.Failed), ""})
	t.add("during the storm", []string{count(during.Count)}, timeCells(during),
		[]string{count(storm.During.Failed), effectText(storm.During.Against(storm.Quiet))})
	return serviceSection{Title: "A storm on one key", Lines: []string{line}, Tables: []serviceTable{t}}
}

func rateSection(search *bench.RateSearch) serviceSection {
	if search == nil {
		return serviceSection{}
	}
	s := serviceSection{Title: "Latency over rate", Search: search}
	met, missed := search.Bounds()
	limit := duration(search.Limit)
	switch {
	case met.Rate == 0:
		s.Lines = append(s.Lines, "No rate that was measured has a p99 within "+limit+".")
	case missed.Rate == 0:
		s.Lines = append(s.Lines, fmt.Sprintf("Highest rate with a p99 within %s: at least %s first requests a second.", limit, rateText(met.Rate)))
	default:
		s.Lines = append(s.Lines, fmt.Sprintf("Highest rate with a p99 within %s: %s first requests a second; %s missed it.",
			limit, rateText(met.Rate), rateText(missed.Rate)))
	}
	if _, known := met.Times.Quantile(0.99); !known && met.Rate > 0 {
		s.Lines = append(s.Lines, fmt.Sprintf("That step had %s, too few for a p99: %s missed the limit.",
			plural(met.Requests, "request", "requests"), count(met.Over)))
	}
	if missed.Generator {
		s.Lines = append(s.Lines, fmt.Sprintf("The load generator is the limit, and not the service: at %s a second it sent requests %s late.",
			rateText(missed.Rate), duration(missed.Late)))
	}
	if search.Stopped != "" {
		s.Lines = append(s.Lines, "The search ended early: "+search.Stopped+".")
	}
	t := newServiceTable("a second", "count", "p50", "p90", "p99", "max", "over the limit", "")
	for _, step := range byRate(search.Steps) {
		word := "met"
		if step.Generator {
			word = "generator late"
		} else if step.Behind {
			word = "fell behind"
		} else if !step.Met() {
			word = "missed"
		}
		t.add(rateText(step.Rate), []string{count(step.Requests)}, timeCells(step.Times), []string{count(step.Over), word})
	}
	s.Tables = append(s.Tables, t)
	return s
}

// shownChanges is how many statements a comparison lists.
const shownChanges = 5

func changeSection(changes []bench.RequestChange, before, after bench.Measured) serviceSection {
	s := serviceSection{Title: "Target against baseline", Lines: []string{"Target: " + after.File + ". Baseline: " + before.File + "."}}
	t := newServiceTable("typical latency", "baseline", "target", "change", "noise", "gate")
	for _, c := range changes {
		a, _ := before.Find(c.Kind)
		b, _ := after.Find(c.Kind)
		t.add(requestWords[c.Kind], []string{
			duration(a.Typical()), duration(b.Typical()),
			effectText(c.Effect), noiseText(c.Effect.Noise), gateWords[c.Gate.Status],
		})
	}
	s.Tables = append(s.Tables, t)
	statements := bench.StatementChanges(before, after)
	t = newServiceTable("statement of a first request", "baseline p50", "target p50", "change")
	for _, c := range statements[:min(len(statements), shownChanges)] {
		t.add(claimed(c.Text, c.Claim), []string{duration(c.Before), duration(c.After), signedTime(c.After - c.Before)})
	}
	if len(t.Rows) > 0 {
		s.Tables = append(s.Tables, t)
	}
	return s
}
