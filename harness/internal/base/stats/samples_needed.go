package stats

import "math"

// SamplesNeeded is the smallest number of samples for which the q-quantile has a 95 % interval: 368 for p99.
func SamplesNeeded(q float64) int64 {
	return int64(math.Ceil(math.Log(tail) / math.Log(max(q, 1-q))))
}

// ProvesAbove reports whether the q-quantile lies above a value that some of n samples exceed. It is as sure as the lower
// end of a 95 % interval, and needs fewer samples than the whole interval: 40 slow requests of 40 prove that p99 is slow.
func ProvesAbove(q float64, above, n int64) bool {
	chance := 0.0 // of at least so many samples above the quantile
	for k := above; k <= n && chance <= tail; k++ {
		chance += binomial(n, k, 1-q)
	}
	return above > 0 && chance <= tail
}
