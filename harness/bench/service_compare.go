package bench

import (
	"cmp"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/result"
)

// StatementChange is the time that one first request spends in a statement, before and after: the sum of the medians of its executions.
type StatementChange struct {
	Text          string
	Claim         bool
	Before, After time.Duration // 0 where it is not sent
}

// StatementChanges lists the statements of first requests to two services, the largest change first. It is nil unless both were recorded.
func StatementChanges(before, after Measured) (out []StatementChange) {
	for side, m := range []Measured{before, after} {
		i := slices.IndexFunc(m.Traces, func(t Trace) bool { return t.Kind == FirstRequest })
		if i < 0 {
			return nil
		}
		for _, s := range m.Traces[i].Statements {
			at := slices.IndexFunc(out, func(c StatementChange) bool { return c.Text == s.Text })
			if at < 0 {
				at, out = len(out), append(out, StatementChange{Text: s.Text})
			}
			c, median := &out[at], s.Times.Median()
			if c.Claim = c.Claim || s.Claim; side == 0 {
				c.Before += median
			} else {
				c.After += median
			}
		}
	}
	slices.SortStableFunc(out, func(a, b StatementChange) int {
		return cmp.Compare((b.After - b.Before).Abs(), (a.After - a.Before).Abs())
	})
	return out
}

// CompareServices compares the targets of two saved benchmarks. They did not take turns, so a change of the machine counts as one of the service.
// maxP99 is the share by which the p99 of first requests may grow; nil sets no gate.
func CompareServices(before, after Service, maxP99 *float64) (out []RequestChange) {
	out = Service{Targets: []Measured{after.Targets[0], before.Targets[0]}}.Changes()
	for i := range out {
		if out[i].Gate = (Gate{}); maxP99 != nil && out[i].Kind == FirstRequest {
			a, _ := before.Targets[0].Find(FirstRequest)
			b, _ := after.Targets[0].Find(FirstRequest)
			out[i].Gate = p99Gate(a, b, *maxP99)
		}
	}
	return out
}

// p99Gate decides only where the intervals of both percentiles leave no doubt.
func p99Gate(before, after Latency, limit float64) Gate {
	bounds := func(l Latency) (low, high float64) {
		for _, q := range l.Summary.Quantiles {
			if q.Q == 0.99 && q.Known {
				return float64(q.Low), float64(q.High)
			}
		}
		return 0, 0
	}
	lowA, highA := bounds(before)
	lowB, highB := bounds(after)
	g := Gate{Status: result.Inconclusive, Limit: limit}
	switch {
	case lowA == 0 || lowB == 0:
		g.Why = "too few samples for a p99"
	case highB/lowA <= 1+limit:
		g.Status = result.Held
	case lowB/highA > 1+limit:
		g.Status = result.Violated
	default:
		g.Why = "the interval of the p99 reaches over the limit"
	}
	return g
}
