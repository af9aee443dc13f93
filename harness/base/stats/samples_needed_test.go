package stats

import "testing"

func TestSamplesNeededAreTheFewestWithAnInterval(t *testing.T) {
	for _, q := range []float64{0.1, 0.5, 0.95, 0.99, 0.9995} {
		n := SamplesNeeded(q)
		_, _, enough := interval(n, q)
		_, _, fewer := interval(n-1, q)
		if !enough || fewer {
			t.Errorf("quantile %g: %d samples are enough: %v; one fewer: %v", q, n, enough, fewer)
		}
	}
}

func TestFewSamplesProveAQuantileOnlyIfChanceCannotExplainThem(t *testing.T) {
	for _, c := range []struct {
		q        float64
		above, n int64
		want     bool
	}{
		{0.99, 0, 0, false}, {0.99, 40, 40, true}, {0.99, 3, 100, false}, {0.99, 4, 100, true}, {0.5, 5, 5, false}, {0.5, 6, 6, true},
	} {
		if got := ProvesAbove(c.q, c.above, c.n); got != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
}
