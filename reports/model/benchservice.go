package model

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// ServiceSection is one part of the benchmark of a service, for the terminal and for the page.
type ServiceSection struct {
	Title  string
	Lines  []string // what the figures say
	Tables []ServiceTable

	Traces []bench.Trace     // shown as statements
	Search *bench.RateSearch // drawn on the page
	Curves []bench.Latency   // drawn on the page
}

// ServiceTable is a table whose first column names its rows.
type ServiceTable struct {
	Columns []Column
	Rows    [][]string
}

func NewServiceTable(first string, others ...string) ServiceTable {
	t := ServiceTable{Columns: []Column{{Head: first, Flexible: true}}}
	for _, head := range others {
		t.Columns = append(t.Columns, Column{Head: head, Right: true, Optional: head == "p90" || head == "max"})
	}
	return t
}

func (t *ServiceTable) Add(first string, cells ...[]string) {
	t.Rows = append(t.Rows, append([]string{first}, slices.Concat(cells...)...))
}

var RequestWords = map[bench.RequestKind]string{
	bench.FirstRequest: "first request", bench.ReplayRequest: "replay", bench.DuplicateRequest: "concurrent duplicate",
	bench.KeylessRequest: "without a key", bench.ProxiedRequest: "first, behind the proxy",
}

// PercentileCell is a dash where the samples do not suffice.
func PercentileCell(t bench.Times, q float64) string {
	if v, known := t.Quantile(q); known {
		return wording.Duration(v)
	}
	return wording.Dash
}

// TimeCells are the columns p50, p90, p99 and max.
func TimeCells(t bench.Times) []string {
	most := wording.Dash
	if t.Count > 0 {
		most = wording.Duration(t.Max)
	}
	return []string{PercentileCell(t, 0.5), PercentileCell(t, 0.9), PercentileCell(t, 0.99), most}
}

// ServiceSections describes all routes.
func ServiceSections(r bench.Result) (out []ServiceSection) {
	for _, route := range r.Routes() {
		for _, section := range sectionsOfRoute(route) {
			section.Title = ofRoute(r, route, section.Title)
			out = append(out, section)
		}
	}
	return out
}

// sectionsOfRoute describes all targets. A service that has executed a key twice gets no figures.
func sectionsOfRoute(r bench.Result) (out []ServiceSection) {
	s := r.Service
	for i, m := range s.Targets {
		if m.Once.Status == result.Violated {
			continue
		}
		for _, section := range []ServiceSection{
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
		out = append(out, ChangeSection(changes, s.Targets[1], s.Targets[0]))
	}
	return out
}

func latencySection(r bench.Result, m bench.Measured) ServiceSection {
	first, found := m.Find(bench.FirstRequest)
	if !found {
		return ServiceSection{}
	}
	s := ServiceSection{Title: "Latency", Curves: m.Latency}
	s.Lines = append(s.Lines, fmt.Sprintf("%s requests a second in all, in %s. Noise floor: %s.",
		RateText(r.Service.Rate), wording.Plural(int64(r.Runs), "round", "rounds"), NoiseText(first.Noise())))
	t := NewServiceTable("request", "count", "p50", "p90", "p99", "max", "against first")
	for _, l := range m.Latency {
		against := ""
		if l.Kind != bench.FirstRequest {
			against = differenceText(l.Against(first))
		}
		t.Add(RequestWords[l.Kind], []string{wording.Count(l.Summary.Count)}, TimeCells(bench.TimesOf(l.Summary)), []string{against})
		if l.Conflicts > 0 {
			s.Lines = append(s.Lines, fmt.Sprintf("%s: %s of %s answers were conflicts.",
				wording.Capitalize(RequestWords[l.Kind]), wording.Count(l.Conflicts), wording.Count(l.Summary.Count)))
		}
		if l.Failed > 0 {
			s.Lines = append(s.Lines, wording.Capitalize(RequestWords[l.Kind])+": "+failureText(l)+".")
		}
	}
	s.Tables = append(s.Tables, t)
	return s
}

func failureText(l bench.Latency) string {
	return fmt.Sprintf("%s of %s failed, and their times are left out; the first: %s", wording.Count(l.Failed), wording.Count(l.Failed+l.Summary.Count), l.Failure)
}

// addedText says how much longer the typical latency of some requests is than that of others; "" if either is not known.
func addedText(m bench.Measured, kind, base bench.RequestKind) string {
	with, _ := m.Find(kind)
	without, _ := m.Find(base)
	e := with.Against(without)
	if e.Ratio.Runs == 0 {
		return ""
	}
	by := func(ratio float64) string { return signedTime(scaled(without.Typical(), ratio-1)) }
	switch e.Verdict {
	case bench.NoVerdict:
		return by(e.Ratio.Value) + " (too few rounds for an interval)"
	case bench.WithinNoise:
		return by(e.Ratio.Value) + " (within the noise)"
	}
	return fmt.Sprintf("%s (%s to %s)", by(e.Ratio.Value), by(e.Ratio.Low), by(e.Ratio.High))
}

func scaled(d time.Duration, by float64) time.Duration { return time.Duration(float64(d) * by) }

func signedTime(d time.Duration) string {
	if d > 0 {
		return "+" + wording.Duration(d)
	}
	return wording.Duration(d)
}

func costSection(m bench.Measured) ServiceSection {
	s := ServiceSection{Title: "What the protection costs", Traces: m.Traces}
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
		s.Lines = append(s.Lines, fmt.Sprintf("New connections to a store for each request: %s. Their log-in counts as time outside statements.", MeanText(opened)))
	}
	t := NewServiceTable("one at a time", "count", "round trips", "commits", "p50", "outside statements")
	for _, trace := range m.Traces {
		t.Add(RequestWords[trace.Kind], []string{
			wording.Count(trace.Total.Count), MeanText(trace.RoundTrips), MeanText(trace.Commits),
			PercentileCell(trace.Total, 0.5), PercentileCell(trace.Outside, 0.5),
		})
	}
	s.Tables = append(s.Tables, t)
	return s
}

// MeanText has one decimal, unless the number is whole.
func MeanText(v float64) string { return strings.TrimSuffix(strconv.FormatFloat(v, 'f', 1, 64), ".0") }

func Claimed(text string, claim bool) string {
	if claim {
		return "[claim] " + text
	}
	return text
}

func contentionSection(c *bench.Contention) ServiceSection {
	if c == nil {
		return ServiceSection{}
	}
	s := ServiceSection{Title: "Lock waits of duplicates"}
	if len(c.Statements) == 0 {
		s.Lines = []string{fmt.Sprintf("With %d requests at one instant, no duplicate waits in an SQL statement.", c.Duplicates)}
		return s
	}
	s.Lines = append(s.Lines, fmt.Sprintf(
		"With %d requests at one instant, a duplicate spends %s more in statements that take locks (median of %s; at most %s).",
		c.Duplicates, PercentileCell(c.Wait, 0.5), wording.Plural(c.Wait.Count, "key", "keys"), wording.Duration(c.Wait.Max)))
	t := NewServiceTable("statement", "share", "p50 alone", "p50", "p90", "p99", "max")
	for _, w := range c.Statements {
		t.Add(Claimed(w.Text, w.Claim), []string{fmt.Sprintf("%.0f %%", 100*w.Share), wording.Duration(w.Alone)}, TimeCells(w.Times))
	}
	s.Tables = append(s.Tables, t)
	return s
}

func stormSection(storm *bench.Storm) ServiceSection {
	if storm == nil {
		return ServiceSection{}
	}
	quiet, during := bench.TimesOf(storm.Quiet.Summary), bench.TimesOf(storm.During.Summary)
	line := fmt.Sprintf("One key gets %s requests a second, %d at a time.", RateText(storm.StormRate), storm.Burst)
	for _, q := range []float64{0.99, 0.9, 0.5} {
		if a, b := PercentileCell(quiet, q), PercentileCell(during, q); a != wording.Dash && b != wording.Dash {
			line += fmt.Sprintf(" The %s of other keys goes from %s to %s.", wording.Percentile(q), a, b)
			break
		}
	}
	t := NewServiceTable("other keys, "+RateText(storm.Rate)+" a second", "count", "p50", "p90", "p99", "max", "failed", "change")
	t.Add("without the storm", []string{wording.Count(quiet.Count)}, TimeCells(quiet), []string{wording.Count(storm.Quiet.Failed), ""})
	t.Add("during the storm", []string{wording.Count(during.Count)}, TimeCells(during),
		[]string{wording.Count(storm.During.Failed), EffectText(storm.During.Against(storm.Quiet))})
	return ServiceSection{Title: "A storm on one key", Lines: []string{line}, Tables: []ServiceTable{t}}
}

func rateSection(search *bench.RateSearch) ServiceSection {
	if search == nil {
		return ServiceSection{}
	}
	s := ServiceSection{Title: "Latency over rate", Search: search}
	met, missed := search.Bounds()
	limit := wording.Duration(search.Limit)
	switch {
	case met.Rate == 0:
		s.Lines = append(s.Lines, "No rate that was measured has a p99 within "+limit+".")
	case missed.Rate == 0:
		s.Lines = append(s.Lines, fmt.Sprintf("Highest rate with a p99 within %s: at least %s first requests a second.", limit, RateText(met.Rate)))
	default:
		s.Lines = append(s.Lines, fmt.Sprintf("Highest rate with a p99 within %s: %s first requests a second; %s missed it.",
			limit, RateText(met.Rate), RateText(missed.Rate)))
	}
	if _, known := met.Times.Quantile(0.99); !known && met.Rate > 0 {
		s.Lines = append(s.Lines, fmt.Sprintf("That step had %s, too few for a p99: %s missed the limit.",
			wording.Plural(met.Requests, "request", "requests"), wording.Count(met.Over)))
	}
	if missed.Generator {
		s.Lines = append(s.Lines, fmt.Sprintf("The load generator is the limit, and not the service: at %s a second it sent requests %s late.",
			RateText(missed.Rate), wording.Duration(missed.Late)))
	}
	if search.Stopped != "" {
		s.Lines = append(s.Lines, "The search ended early: "+search.Stopped+".")
	}
	t := NewServiceTable("a second", "count", "p50", "p90", "p99", "max", "over the limit", "")
	for _, step := range ByRate(search.Steps) {
		word := "met"
		if step.Generator {
			word = "generator late"
		} else if step.Behind {
			word = "fell behind"
		} else if !step.Met() {
			word = "missed"
		}
		t.Add(RateText(step.Rate), []string{wording.Count(step.Requests)}, TimeCells(step.Times), []string{wording.Count(step.Over), word})
	}
	s.Tables = append(s.Tables, t)
	return s
}

// shownChanges is how many statements a comparison lists.
const shownChanges = 5

func ChangeSection(changes []bench.RequestChange, before, after bench.Measured) ServiceSection {
	s := ServiceSection{Title: "Target against baseline", Lines: []string{"Target: " + after.File + ". Baseline: " + before.File + "."}}
	t := NewServiceTable("typical latency", "baseline", "target", "change", "noise", "gate")
	for _, c := range changes {
		a, _ := before.Find(c.Kind)
		b, _ := after.Find(c.Kind)
		t.Add(RequestWords[c.Kind], []string{
			wording.Duration(a.Typical()), wording.Duration(b.Typical()),
			EffectText(c.Effect), NoiseText(c.Effect.Noise), GateWords[c.Gate.Status],
		})
	}
	s.Tables = append(s.Tables, t)
	statements := bench.StatementChanges(before, after)
	t = NewServiceTable("statement of a first request", "baseline p50", "target p50", "change")
	for _, c := range statements[:min(len(statements), shownChanges)] {
		t.Add(Claimed(c.Text, c.Claim), []string{wording.Duration(c.Before), wording.Duration(c.After), signedTime(c.After - c.Before)})
	}
	if len(t.Rows) > 0 {
		s.Tables = append(s.Tables, t)
	}
	return s
}

func ByRate(steps []bench.RateStep) []bench.RateStep {
	return slices.SortedStableFunc(slices.Values(steps), func(a, b bench.RateStep) int { return cmp.Compare(a.Rate, b.Rate) })
}
