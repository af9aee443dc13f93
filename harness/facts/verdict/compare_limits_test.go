package verdict_test

import (
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

func TestALimitOnARegressionDecidesTheComparison(t *testing.T) {
	const usual = 10 * time.Millisecond
	whole := func(*verdict.Run) {}
	for name, c := range map[string]struct {
		samples         int
		median, took    time.Duration
		p99, throughput *float64
		change          func(*verdict.Run)
		want            int
	}{
		"the same":                    {5000, usual, 10, new(0.3), new(0.05), whole, verdict.ExitHeld},
		"three times as slow":         {5000, 3 * usual, 10, new(0.3), nil, whole, verdict.ExitGate},
		"which the limit allows":      {5000, 3 * usual, 10, new(3.0), nil, whole, verdict.ExitHeld},
		"slower within the noise":     {5000, usual * 14 / 10, 10, new(0.1), nil, whole, verdict.ExitInconclusive},
		"slower, and too few for p99": {100, 4 * usual, 10, new(0.6), nil, whole, verdict.ExitGate},
		"too few samples":             {100, usual, 10, new(0.3), nil, whole, verdict.ExitInconclusive},
		"half the throughput":         {5000, usual, 20, nil, new(0.05), whole, verdict.ExitGate},
		"less, within the noise":      {5000, usual, 12, nil, new(0.05), whole, verdict.ExitInconclusive},
		"a failure beside a doubt":    {100, usual, 20, new(0.3), new(0.05), whole, verdict.ExitGate},
		"sent late":                   {5000, usual, 10, new(0.3), nil, func(r *verdict.Run) { r.Late = []string{"late"} }, verdict.ExitInconclusive},
		"stopped early":               {5000, usual, 10, new(0.3), nil, func(r *verdict.Run) { r.Verdict.Doubts = []string{"stopped"} }, verdict.ExitInconclusive},
		"interrupted, and no limit":   {5000, usual, 10, nil, nil, func(r *verdict.Run) { r.Verdict.Interrupted = true }, verdict.ExitInconclusive},
	} {
		a, b := side("a", result.Held, latencies(1, 5000, usual)), side("b", result.Held, latencies(2, c.samples, c.median))
		a.Run.Took, b.Run.Took = 10*time.Second, c.took*time.Second
		a.Run.Counts.Answers, b.Run.Counts.Answers = map[string]int64{"fresh": 5000}, map[string]int64{"fresh": 5000, "failed": 5000}
		c.change(&b.Run)
		if got := verdict.CompareWithin(a, b, nil, verdict.Noise, c.p99, c.throughput); got.Exit() != c.want {
			t.Errorf("%s: exit %d, want %d: %+v", name, got.Exit(), c.want, got.Regressions)
		}
	}
}
