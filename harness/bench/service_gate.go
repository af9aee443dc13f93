package bench

import (
	"cmp"
	"math"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/result"
)

// pairRounds is the ratio of two lists of latencies over the rounds that have both.
func pairRounds(base, other []Round, ofBase, ofOther func(Round) time.Duration) Interval {
	var a, b []float64
	for i := range min(len(base), len(other)) {
		if x, y := ofBase(base[i]), ofOther(other[i]); x > 0 && y > 0 {
			a, b = append(a, float64(x)), append(b, float64(y))
		}
	}
	return Ratio(a, b)
}

// Noise is how far the typical latency differs between two measurements of these requests.
func (l Latency) Noise() Noise {
	even, odd := func(r Round) time.Duration { return r.Even }, func(r Round) time.Duration { return r.Odd }
	same := pairRounds(l.Rounds, l.Rounds, even, odd)
	if !same.Known {
		return Noise{}
	}
	// Each half has half of the samples, and so √2 times the error of the whole.
	return Noise{true, math.Pow(max(same.High, 1/same.Low), 1/math.Sqrt2)}
}

// Against compares the typical latency with that of other requests, round by round. It is better or worse if the interval excludes 1, and the
// change exceeds the noise of the base.
func (l Latency) Against(base Latency) Effect {
	whole := func(r Round) time.Duration { return r.Typical }
	e := Effect{Ratio: pairRounds(base.Rounds, l.Rounds, whole, whole), Noise: base.Noise()}
	switch {
	case !e.Ratio.Known || !e.Noise.Known:
	case e.Ratio.Low > 1 && e.Ratio.Value > e.Noise.Reach:
		e.Verdict = Worse
	case e.Ratio.High < 1 && e.Ratio.Value < 1/e.Noise.Reach:
		e.Verdict = Better
	default:
		e.Verdict = WithinNoise
	}
	return e
}

// RequestChange compares one kind of request to the target with the same kind to the baseline.
type RequestChange struct {
	Kind   RequestKind `json:"kind"`
	Effect Effect      `json:"effect"`
	Gate   Gate        `json:"gate,omitzero"`
}

// InDoubt reports whether more rounds may change the result of the gate: it has none, or its limit lies within the interval.
func (c RequestChange) InDoubt() bool {
	most := 1 + c.Gate.Limit
	return c.Gate.Status == result.Inconclusive || c.Gate.Status != result.NotJudged && c.Effect.Ratio.Low <= most && most < c.Effect.Ratio.High
}

// Changes compares the target with its baseline; nil without one. First requests and replays have a gate.
func (s Service) Changes() (out []RequestChange) {
	if len(s.Targets) < 2 {
		return nil
	}
	for _, kind := range RequestKinds {
		after, inTarget := s.Targets[0].Find(kind)
		before, inBaseline := s.Targets[1].Find(kind)
		if !inTarget || !inBaseline || kind == ProxiedRequest {
			continue
		}
		c := RequestChange{Kind: kind, Effect: after.Against(before)}
		if kind == FirstRequest || kind == ReplayRequest {
			c.Gate = changeGate(c.Effect, s.MaxRegression)
			if before.Unreliable() || after.Unreliable() {
				c.Gate.Status, c.Gate.Why = result.Inconclusive, "too many requests failed"
			}
		}
		out = append(out, c)
	}
	return out
}

// changeGate fails a change that is proven and above the limit. It passes one within the limit if the interval also excludes twice the limit, so
// that a measurement passes only if it could have found a regression.
func changeGate(e Effect, limit float64) Gate {
	g := Gate{Status: result.Inconclusive, Limit: limit}
	switch above := e.Ratio.Value > 1+limit; {
	case e.Verdict == NoVerdict:
		g.Why = "too few rounds for an interval"
	case above && e.Verdict == Worse:
		g.Status = result.Violated
	case above:
		g.Why = "the change is above the limit, but within the noise"
	case e.Ratio.High > 1+2*limit:
		g.Why = "the interval reaches beyond twice the limit"
	default:
		g.Status = result.Held
	}
	return g
}

// Unreliable reports whether more than one request in a hundred failed, so that the times describe only a part of them.
func (l Latency) Unreliable() bool { return l.Failed*100 > l.Failed+l.Summary.Count }

// Exit is the exit code of a benchmark of services.
func (s Service) Exit() int {
	changes := s.Changes()
	o := result.Outcome{Coverage: result.Coverage{Tested: true, Partial: len(s.Targets) > 1 && len(changes) == 0}}
	for _, m := range s.Targets {
		o.Count("at-most-once", cmp.Or(m.Once.Status, result.Inconclusive))
		for _, l := range m.Latency {
			o.Coverage.Partial = o.Coverage.Partial || l.Unreliable() && (l.Kind == FirstRequest || l.Kind == ReplayRequest)
		}
	}
	for _, c := range changes {
		o.CountLimit("regression", c.Gate.Status)
	}
	return o.Exit()
}
