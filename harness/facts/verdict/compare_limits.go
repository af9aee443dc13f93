package verdict

import (
	"math/rand/v2"
	"slices"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/facts/result"
)

// Regression is a limit on how much worse a figure of B may be than that of A.
type Regression struct {
	Name   string
	Status result.Status
	Limit  float64     // as a share: 0.1 is 10 %
	Ratio  stats.Ratio // B over A; zero if it is not known
	Why    string      // of an inconclusive one
}

// CompareWithin is Compare with limits on the growth of each p99 and on the loss of throughput; nil sets none. A limit is
// exceeded only beyond the noise. If the one on p99 is kept, any latency may be slower by that much.
func CompareWithin(a, b Side, same *Side, noise float64, p99, throughput *float64) Comparison {
	c := Compare(a, b, same, noise)
	if p99 != nil {
		c.Regressions = c.limitP99(*p99)
	}
	if throughput != nil {
		c.Regressions = append(c.Regressions, c.limitThroughput(*throughput, same))
	}
	if !a.Run.isWhole() || !b.Run.isWhole() {
		for i := range c.Regressions {
			c.Regressions[i].cannotPass("a run stopped early, or doubts itself")
		}
	}
	return c
}

const nameOfThroughput = "successes a second"

func (r Run) isWhole() bool {
	return !r.Verdict.Interrupted && !r.Verdict.Partial && len(r.Verdict.Doubts) == 0
}

// limitP99 judges each p99 that both runs have. As for the gates of a run, only the service's own time counts against it
// if requests left late.
func (c Comparison) limitP99(limit float64) (list []Regression) {
	late := len(c.A.Run.Late)+len(c.B.Run.Late) > 0
	random := rand.New(rand.NewPCG(1, 2))
	for _, l := range c.Latencies {
		if l.Q != 0.99 {
			continue
		}
		r := Regression{Name: l.Group + " p99", Limit: limit, Ratio: l.Ratio}
		if late {
			r.Name = l.Group + " service p99"
			r.Ratio, _ = stats.RatioOf(c.A.Latency, c.B.Latency, stats.Series{Group: l.Group, Kind: stats.Service}, l.Q, random)
		}
		r.judge(r.Ratio.Low, r.Ratio.High, 1+limit, l.Noise)
		if late {
			r.cannotPass("requests were sent late")
		}
		list = append(list, r)
	}
	if len(list) == 0 {
		return []Regression{{Name: "p99", Status: result.Inconclusive, Limit: limit, Why: "a run has too few requests for p99; run --p99 sends enough"}}
	}
	return list
}

// limitThroughput judges one figure of each run, which has no interval.
func (c Comparison) limitThroughput(limit float64, same *Side) Regression {
	r := Regression{Name: nameOfThroughput, Status: result.Inconclusive, Limit: limit}
	before, after := c.A.Run.throughput(), c.B.Run.throughput()
	if before == 0 {
		r.Why = "A has no success"
		return r
	}
	noise := c.Noise
	if same != nil && same.Run.throughput() > 0 {
		again := same.Run.throughput() / before
		noise = max(noise, again-1, 1/again-1)
	}
	r.Ratio.Value = after / before
	r.judge(before/after, before/after, 1/(1-limit), noise)
	return r
}

// throughput is the number of successes in each second of the traffic.
func (r Run) throughput() float64 {
	if r.Took <= 0 {
		return 0
	}
	answers := r.Counts.Answers
	return float64(answers["fresh"]+answers["done"]+answers["replay"]) / r.Took.Seconds()
}

// judge takes the interval of how many times worse B is, and how many times it may be.
func (r *Regression) judge(low, high, most, noise float64) {
	switch {
	case high <= most:
		r.Status = result.Held
	case low <= most:
		r.Status, r.Why = result.Inconclusive, "the interval reaches over the limit"
	case low <= 1+noise:
		r.Status, r.Why = result.Inconclusive, "the change is within the noise; measure it with --same, and lower --noise"
	default:
		r.Status = result.Violated
	}
}

func (r *Regression) cannotPass(why string) {
	if r.Status == result.Held {
		r.Status, r.Why = result.Inconclusive, why
	}
}

func (c Comparison) regressions(s result.Status) (n int) {
	for _, r := range c.Regressions {
		if r.Status == s {
			n++
		}
	}
	return n
}

// allowsSlower reports whether a limit on p99 is kept, and no other percentile is slower by more than that.
func (c Comparison) allowsSlower() (limited bool) {
	for _, r := range c.Regressions {
		isBeyond := func(l LatencyChange) bool { return l.Trend == Worse && l.Ratio.Low > 1+r.Limit }
		if r.Name == nameOfThroughput {
			continue
		}
		if limited = true; r.Status != result.Held || slices.ContainsFunc(c.Latencies, isBeyond) {
			return false
		}
	}
	return limited
}

// stoppedSooner reports whether B has reasons to doubt that it is whole, and A has none.
func (c Comparison) stoppedSooner() bool {
	return c.B.Run.Verdict.Partial || c.B.Run.Verdict.Interrupted || c.A.Run.isWhole() && !c.B.Run.isWhole()
}
