package bench

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/result"
)

// Limits are how much worse a benchmark may be than an earlier one, as a share of it. A metric with a nil limit is not judged.
type Limits struct {
	P99        *float64 // winners' p99: 0.1 lets it grow by a tenth
	Throughput *float64 // keys/s: 0.05 lets it shrink by a twentieth
}

// Change is one metric of one cell in a later benchmark, compared with an earlier one.
type Change struct {
	Cell
	Metric string `json:"metric"`
	Effect Effect `json:"effect"`
	Gate   Gate   `json:"gate,omitzero"`
}

// Gate is a limit on a change. It is violated only if the whole interval lies beyond the limit and beyond the noise. It holds only if the whole
// interval lies within the limit. Otherwise there is too little data.
type Gate struct {
	Status result.Status `json:"status"`
	Limit  float64       `json:"limit"`
	Why    string        `json:"why,omitempty"` // of an inconclusive one
}

// Comparison compares a later benchmark with an earlier one.
type Comparison struct {
	Changes []Change `json:"changes"`
	Floor   []Change `json:"floor"`             // pgbench in both, which shows changes of the machine
	Missing []string `json:"missing,omitempty"` // cells of only one of the two
}

// compared are the metrics that a comparison shows. That of the claim has no gate, and earlier releases did not measure it.
var compared = []Metric{Throughput, WinnerP99, ClaimP99}

// Compare compares b with the earlier a, cell by cell, in pairs of runs with the same number. The noise is the larger one of the two.
func Compare(a, b Result, limits Limits) Comparison {
	var out Comparison
	cells := append(slices.Clone(b.cells()), a.cells()...)
	var seen []Cell
	for _, c := range cells {
		switch inA, inB := slices.Contains(a.cells(), c), slices.Contains(b.cells(), c); {
		case slices.Contains(seen, c) || c.Series == a.Grid.Again() || c.Series == b.Grid.Again():
		case !inA || !inB:
			out.Missing = append(out.Missing, c.String())
		case c.Series == Floor:
			out.Floor = append(out.Floor, changes(a, b, c)...)
		default:
			out.Changes = append(out.Changes, changes(a, b, c)...)
		}
		seen = append(seen, c)
	}
	for i := range out.Changes {
		out.Changes[i].Gate = limits.gate(out.Changes[i], out.Floor)
	}
	return out
}

// cells are the cells with a measurement, in the grid's order.
func (r Result) cells() (out []Cell) {
	for _, c := range r.Grid.Cells() {
		if len(r.Find(c)) > 0 {
			out = append(out, c)
		}
	}
	return out
}

func changes(a, b Result, c Cell) (out []Change) {
	for _, m := range compared {
		noiseA, noiseB := a.noiseFor(c, m), b.noiseFor(c, m)
		noise := Noise{noiseA.Known && noiseB.Known, max(noiseA.Reach, noiseB.Reach)}
		ratio := ratioOf(a.Find(c), b.Find(c), m)
		if m.Name == ClaimP99.Name && ratio.Runs == 0 {
			continue
		}
		out = append(out, Change{Cell: c, Metric: m.Name, Effect: judge(ratio, noise, m.Higher)})
	}
	return out
}

// noiseFor is the noise in a cell's setting. A series that is measured once for all numbers of duplicates has the noise of the smallest number.
func (r Result) noiseFor(c Cell, m Metric) Noise {
	if r.Grid.single(c.Series) {
		c.Duplicates = slices.Min(r.Grid.Duplicates)
	}
	return r.Noise(c.Setting, m)
}

// gate judges how many times worse a change made a strategy. It returns the zero Gate for changes without a limit.
func (l Limits) gate(c Change, floor []Change) Gate {
	limit, worse := l.P99, c.Effect.Ratio
	if c.Metric == Throughput.Name {
		limit = l.Throughput
		if worse.Known { // half the throughput is twice as bad
			worse.Low, worse.High = 1/worse.High, 1/worse.Low
		}
	}
	if limit == nil || c.Series == Unprotected || c.Metric == ClaimP99.Name {
		return Gate{}
	}
	most := 1 + *limit
	if c.Metric == Throughput.Name {
		most = 1 / (1 - *limit)
	}
	g := Gate{Status: result.Inconclusive, Limit: *limit}
	switch {
	case worse.Runs == 0:
		g.Why = "no run has the samples for it"
	case !worse.Known || !c.Effect.Noise.Known:
		g.Why = "too few runs for an interval"
	case worse.High <= most:
		g.Status = result.Held
	case worse.Low <= most:
		g.Why = "the interval reaches over the limit"
	case worse.Low <= c.Effect.Noise.Reach:
		g.Why = "the interval reaches into the noise"
	case slices.ContainsFunc(floor, func(f Change) bool {
		return f.Setting == c.single() && f.Metric == c.Metric && f.Effect.Verdict == Worse
	}):
		g.Why = "pgbench alone has become worse too: the machine has changed"
	default:
		g.Status = result.Violated
	}
	return g
}

// GateStatus says whether any gate was judged, and the worst status. A violated gate counts even if others have too little data.
func (c Comparison) GateStatus() (judged bool, worst result.Status) {
	worst = result.Held
	for _, x := range c.Changes {
		switch x.Gate.Status {
		case result.NotJudged:
			continue
		case result.Violated:
			return true, result.Violated
		case result.Inconclusive:
			worst = result.Inconclusive
		}
		judged = true
	}
	return judged, worst
}
