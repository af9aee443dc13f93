package trace

import (
	"cmp"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/bench"
)

// Pattern is the steps that requests of one kind have in common.
type Pattern struct {
	Usual []Usual // sent by at least half of the requests, in the order of their start

	requests []Request
}

// Usual is one step in all requests that send it.
type Usual struct {
	ID
	start   time.Duration // median, since the request was sent
	took    []time.Duration
	results map[string]int
	writes  bool
}

// NewPattern aligns the steps of requests by their IDs.
func NewPattern(requests []Request) Pattern {
	all, starts := map[ID]*Usual{}, map[ID][]time.Duration{}
	for _, r := range requests {
		for id, s := range r.identified() {
			u := all[id]
			if u == nil {
				u = &Usual{ID: id, results: map[string]int{}}
				all[id] = u
			}
			u.took, u.writes = append(u.took, s.took()), u.writes || s.writes()
			u.results[s.Result]++
			starts[id] = append(starts[id], s.Start.Sub(r.Sent))
		}
	}
	p := Pattern{requests: requests}
	for id, u := range all {
		if 2*len(u.took) >= len(requests) {
			u.start = Median(starts[id])
			p.Usual = append(p.Usual, *u)
		}
	}
	slices.SortFunc(p.Usual, func(a, b Usual) int {
		return cmp.Or(cmp.Compare(a.start, b.start), cmp.Compare(a.Text, b.Text), cmp.Compare(a.N, b.N))
	})
	return p
}

// Trace sums the requests up. claim is the step to be marked; zero for none.
func (p Pattern) Trace(kind bench.RequestKind, claim ID) bench.Trace {
	var total, outside []time.Duration
	var steps, trips, commits int
	for _, r := range p.requests {
		total, outside = append(total, r.Done.Sub(r.Sent)), append(outside, r.outside())
		steps, trips, commits = steps+len(r.Steps), trips+r.roundTrips(), commits+r.commits()
	}
	each := func(n int) float64 { return float64(n) / float64(max(1, len(p.requests))) }
	t := bench.Trace{Kind: kind, Total: TimesOf(total), Outside: TimesOf(outside), RoundTrips: each(trips), Commits: each(commits)}
	for _, u := range p.Usual {
		steps -= len(u.took)
		t.Statements = append(t.Statements, bench.Statement{
			Store: u.Store, Text: u.Text, Start: u.start, Times: TimesOf(u.took), Claim: u.ID == claim,
		})
	}
	t.Occasional = each(steps)
	return t
}

// Summary describes times by their HDR histogram.
func Summary(times []time.Duration) stats.Summary {
	var set stats.Set
	series, r := stats.Series{Group: stats.All, Kind: stats.Response}, set.Recorder()
	for _, t := range times {
		r.Record(series, t)
	}
	r.Flush()
	return set.Summary(series)
}

// TimesOf is Summary without the curve.
func TimesOf(times []time.Duration) bench.Times { return bench.TimesOf(Summary(times)) }

// Median is the exact median; 0 of no times.
func Median(times []time.Duration) time.Duration {
	if len(times) == 0 {
		return 0
	}
	sorted := slices.Sorted(slices.Values(times))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}
