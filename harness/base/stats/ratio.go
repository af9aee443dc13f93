package stats

import (
	"math"
	"math/rand/v2"
	"slices"
	"sort"
)

const (
	draws     = 4000  // how many bootstrap samples the interval of a ratio takes
	ratioTail = 0.005 // the probability that the interval leaves out on each side: smaller than for one percentile, because reports show dozens of ratios
)

// Ratio is the ratio of one run's percentile to another's, with a 99 % bootstrap interval.
type Ratio struct {
	Value float64 `json:"value"`
	Low   float64 `json:"low"`
	High  float64 `json:"high"`
}

// RatioOf divides the q-quantile of a series of b by that of a. The interval is a bootstrap over the samples of both. The rank of a resampled
// quantile is binomial, so only this rank is drawn, and its value is looked up in the histogram. The interval covers the variation within each run,
// not that between runs. ok is false if either run has too few samples for the percentile, or if the percentile is zero.
func RatioOf(a, b *Set, series Series, q float64, random *rand.Rand) (r Ratio, ok bool) {
	from, of := a.Quantile(series, q), b.Quantile(series, q)
	if !from.Known || !of.Known || from.Value <= 0 || of.Value <= 0 {
		return Ratio{}, false
	}
	drawA, drawB := a.bootstrap(series, q), b.bootstrap(series, q)
	ratios := make([]float64, draws)
	for i := range ratios {
		ratios[i] = drawB(random) / max(1, drawA(random))
	}
	slices.Sort(ratios)
	at := func(p float64) float64 { return ratios[min(draws-1, int(p*draws))] }
	return Ratio{Value: float64(of.Value) / float64(from.Value), Low: at(ratioTail), High: at(1 - ratioTail)}, true
}

// bootstrap returns a function that draws the q-quantile, in nanoseconds, of the resampled series.
func (s *Set) bootstrap(series Series, q float64) func(*rand.Rand) float64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	at := s.series[series].byRank()

	// cdf is the binomial distribution of the rank, from first on, as far as it does not vanish.
	mean, spread := float64(at.n)*q, 10*math.Sqrt(float64(at.n)*q*(1-q))+10
	first, last := max(0, int64(mean-spread)), min(at.n, int64(mean+spread))
	var cdf []float64
	pmf, sum := binomial(at.n, first, q), 0.0
	for k := first; k <= last; k++ {
		sum += pmf
		cdf = append(cdf, sum)
		pmf *= float64(at.n-k) / float64(k+1) * q / (1 - q)
	}
	return func(random *rand.Rand) float64 {
		k := first + int64(sort.SearchFloat64s(cdf, random.Float64()))
		return float64(at.value(min(max(1, k), at.n)))
	}
}
