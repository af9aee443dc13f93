package bench

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// inTurns makes a target that is slower than its baseline by a factor. The machine changes its speed from round to round by far more than that.
func inTurns(random *rand.Rand, factor, spread float64, rounds int) Service {
	s := Service{MaxRegression: 0.1, Targets: make([]Measured, 2)}
	lists := make([][]Round, 2)
	for range rounds {
		machine := 1e6 * math.Exp(random.NormFloat64())
		for i, by := range []float64{factor, 1} {
			half := func() float64 { return machine * by * math.Exp(spread*math.Sqrt2*random.NormFloat64()) }
			even, odd := half(), half()
			lists[i] = append(lists[i], Round{time.Duration(math.Sqrt(even * odd)), time.Duration(even), time.Duration(odd)})
		}
	}
	for i := range s.Targets {
		s.Targets[i] = Measured{Once: Once{Status: result.Held}, Latency: []Latency{{Kind: FirstRequest, Rounds: lists[i]}}}
	}
	return s
}

func TestTheGateFindsARegressionOnANoisyMachine(t *testing.T) {
	for _, c := range []struct {
		name           string
		factor, spread float64
		rounds         int
		exit           int
		least, most    int // of 200
	}{
		{"a fifth slower fails", 1.2, 0.1, 20, verdict.ExitGate, 190, 200},
		{"the same passes", 1, 0.1, 20, verdict.ExitHeld, 195, 200},
		{"a faster one passes", 0.7, 0.1, 20, verdict.ExitHeld, 200, 200},
		{"much noise seldom accuses", 1, 0.6, 20, verdict.ExitGate, 0, 8},
		{"much noise seldom acquits", 1.2, 0.6, 20, verdict.ExitHeld, 0, 10},
		{"five rounds decide nothing", 2, 0.01, 5, verdict.ExitInconclusive, 200, 200},
	} {
		random, n := rand.New(rand.NewPCG(1, 2)), 0
		for range 200 {
			if inTurns(random, c.factor, c.spread, c.rounds).Exit() == c.exit {
				n++
			}
		}
		if n < c.least || n > c.most {
			t.Errorf("%s: exit %d in %d of 200, want %d to %d", c.name, c.exit, n, c.least, c.most)
		}
	}
}

func TestFiguresPassOnlyWithACheckAndWithoutFailures(t *testing.T) {
	failing := []Latency{{Kind: FirstRequest, Summary: stats.Summary{Count: 90}, Failed: 10}}
	for name, c := range map[string]struct {
		m    Measured
		exit int
	}{
		"held":        {Measured{Once: Once{Status: result.Held}}, verdict.ExitHeld},
		"not checked": {Measured{}, verdict.ExitInconclusive},
		"violated":    {Measured{Once: Once{Status: result.Violated}}, verdict.ExitViolated},
		"failures":    {Measured{Once: Once{Status: result.Held}, Latency: failing}, verdict.ExitInconclusive},
	} {
		if got := (Service{Targets: []Measured{c.m}}).Exit(); got != c.exit {
			t.Errorf("%s: exit %d, want %d", name, got, c.exit)
		}
	}
}

func TestTheSearchFindsTheRateInSpiteOfAStall(t *testing.T) {
	const capacity = 700
	for _, start := range []float64{20, 300, 5000} {
		for stall := range 4 {
			search := RateSearch{Limit: time.Second}
			for rate := start; rate > 0 && len(search.Steps) < 20; rate = search.Next() {
				step, median := RateStep{Rate: rate, Requests: 1000}, time.Millisecond
				if rate > capacity {
					step.Over, median = 900, time.Minute
				} else if len(search.Steps) == stall {
					step.Over = 11
				}
				step.Times.Quantiles = []stats.Quantile{{Q: 0.5, Known: true, Value: median}}
				search.Steps = append(search.Steps, step)
			}
			if met, missed := search.Bounds(); met.Rate > capacity || missed.Rate <= capacity || missed.Rate > rateResolution*met.Rate {
				t.Errorf("from %v, with a stall in step %d: between %v and %v", start, stall, met.Rate, missed.Rate)
			}
		}
	}
}

func TestSavedP99sAreComparedByTheirIntervals(t *testing.T) {
	with := func(low, high time.Duration) Service {
		summary := stats.Summary{Quantiles: []stats.Quantile{{Q: 0.99, Known: true, Low: low, High: high}}}
		return Service{Targets: []Measured{{Latency: []Latency{{Kind: FirstRequest, Summary: summary}}}}}
	}
	for want, after := range map[result.Status]Service{
		result.Held: with(100, 109), result.Inconclusive: with(110, 130), result.Violated: with(120, 130),
	} {
		if got := CompareServices(with(100, 105), after, new(0.1))[0].Gate.Status; got != want {
			t.Errorf("%v, want %v", got, want)
		}
	}
}
