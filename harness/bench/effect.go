package bench

import (
	"maps"
	"slices"
)

// Verdict is the conclusion about an effect.
type Verdict string

// The verdicts. NoVerdict means too few runs or samples. WithinNoise means that the interval reaches into the differences that one server shows
// between two measurements of itself.
const (
	NoVerdict   Verdict = ""
	WithinNoise Verdict = "within noise"
	Better      Verdict = "better"
	Worse       Verdict = "worse"
)

// Noise is how far two measurements of the same thing differ: their ratio lies between 1/Reach and Reach with 95 % probability.
type Noise struct {
	Known bool    `json:"known"`
	Reach float64 `json:"reach"` // 1 or more
}

// Effect is the ratio of two measurements, and the conclusion from it.
type Effect struct {
	Ratio   Interval `json:"ratio"`
	Noise   Noise    `json:"noise"`
	Verdict Verdict  `json:"verdict,omitempty"`
}

// judge gives a verdict only where the whole interval lies outside the noise.
func judge(ratio Interval, n Noise, higherIsBetter bool) Effect {
	e := Effect{Ratio: ratio, Noise: n}
	higher, lower := Worse, Better
	if higherIsBetter {
		higher, lower = Better, Worse
	}
	switch {
	case !ratio.Known || !n.Known:
	case ratio.Low > n.Reach:
		e.Verdict = higher
	case ratio.High < 1/n.Reach:
		e.Verdict = lower
	default:
		e.Verdict = WithinNoise
	}
	return e
}

// Figure is the value of one metric in a cell.
type Figure struct {
	Interval
	Pooled bool // over the requests of all runs together, because one run has too few samples
}

// Figure is the median over runs. If some run has too few samples for a percentile, it is computed over the requests of all runs together.
func (r Result) Figure(c Cell, m Metric) Figure {
	runs := r.Find(c)
	values := valuesOf(runs, m)
	if len(values) == len(runs) || m.q == 0 {
		return Figure{Interval: Median(slices.Collect(maps.Values(values)))}
	}
	for _, p := range r.Pooled {
		if p.Cell != c || p.Role != m.role {
			continue
		}
		for _, k := range p.Summary.Quantiles {
			if k.Q == m.q && k.Known {
				return Figure{Interval{len(runs), true, float64(k.Value), float64(k.Low), float64(k.High)}, true}
			}
		}
	}
	return Figure{}
}

// valuesOf are a metric's values by run, where they are known.
func valuesOf(runs map[int]Measurement, m Metric) map[int]float64 {
	out := map[int]float64{}
	for run, x := range runs {
		if v, ok := m.Of(x); ok {
			out[run] = v
		}
	}
	return out
}

// ratioOf is the ratio of other to base over the runs that have both. A percentile that some run lacks is not compared at all, because only fast runs
// have enough samples.
func ratioOf(base, other map[int]Measurement, m Metric) Interval {
	bases, others := valuesOf(base, m), valuesOf(other, m)
	var a, b []float64
	for _, run := range slices.Sorted(maps.Keys(base)) {
		if _, both := other[run]; !both {
			continue
		}
		x, okX := bases[run]
		y, okY := others[run]
		switch {
		case okX && okY && x > 0 && y > 0:
			a, b = append(a, x), append(b, y)
		case m.q > 0:
			return Interval{}
		}
	}
	return Ratio(a, b)
}

// Noise is the noise of a metric in a setting: the difference between the two measurements of the reference.
func (r Result) Noise(s Setting, m Metric) Noise {
	same := ratioOf(r.Find(Cell{r.Grid.Reference(), s}), r.Find(Cell{r.Grid.Again(), s}), m)
	if !same.Known {
		return Noise{}
	}
	return Noise{true, max(same.High, 1/same.Low)}
}

// CompareWithReference compares a cell with the reference in setting s. They do equal work only if that is the cell's own setting.
func (r Result) CompareWithReference(c Cell, s Setting, m Metric) Effect {
	base := Cell{r.Grid.Reference(), s}
	return judge(ratioOf(r.Find(base), r.Find(c), m), r.Noise(s, m), m.Higher)
}
