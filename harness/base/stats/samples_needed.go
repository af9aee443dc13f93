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

// FewestAbove is how many of n samples must exceed a value to prove that the q-quantile does; more than n if none can.
func FewestAbove(q float64, n int64) int64 {
	if low, _, ok := interval(n, q); ok {
		return n - low + 1
	}
	above := max(1, int64((1-q)*float64(n)))
	for above <= n && !ProvesAbove(q, above, n) {
		above++
	}
	return above
}
