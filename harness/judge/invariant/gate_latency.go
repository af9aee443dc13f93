package invariant

import (
	"cmp"
	"fmt"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// latencyRule says which attempts count for a latency gate, and with which times.
type latencyRule struct {
	gate  Gate
	group gateGroup
}

func newLatencyRule(g Gate) latencyRule {
	g.Kind = cmp.Or(g.Kind, stats.Response)
	return latencyRule{g, parseGroup(g.Group)}
}

func (r latencyRule) name() string {
	name := gateName(r.gate.Group, r.gate.Kind, r.gate.Quantile)
	if r.gate.Less > 0 {
		name += " less " + r.gate.Less.String()
	}
	return name
}

// counting is how an attempt counts for a latency gate.
type counting int

const (
	notAtAll counting = iota
	asSample
	asCutOff // it timed out before the limit, so that its time is not known
)

// sample returns an attempt with the times that count. An error never counts in the service's favour: a quick 503 is
// left out, and a request that times out after the limit is a slow one.
func (r latencyRule) sample(s gateSample) (gateSample, counting) {
	if s.timedOutWithin(r.gate.Less) {
		return s, notAtAll
	}
	if r.gate.Less > 0 && s.mayHaveRunHandler() {
		s.response = max(s.response-r.gate.Less, time.Microsecond)
		s.service = max(s.service-r.gate.Less, time.Microsecond)
	}
	switch {
	case !s.failed || s.disturbed || !r.group.expectsSuccess(s.route):
		if r.group.has(s) {
			return s, asSample
		}
	case s.service > r.gate.Limit:
		return s, asSample
	case s.timedOut:
		return s, asCutOff
	}
	return s, notAtAll
}

// latencyTally collects the samples of one latency gate.
type latencyTally struct {
	latencyRule
	times    stats.Set
	recorder *stats.Recorder
	above    map[stats.Kind]int64 // samples above the limit
	cutOff   int64
	steps    map[stepKind]stepCount
}

type stepKind struct {
	rampStep
	kind stats.Kind
}

type stepCount struct{ samples, above int64 }

func newLatencyTally(g Gate) *latencyTally {
	t := &latencyTally{latencyRule: newLatencyRule(g), above: map[stats.Kind]int64{}, steps: map[stepKind]stepCount{}}
	t.recorder = t.times.Recorder()
	return t
}

func (t *latencyTally) add(s gateSample) {
	switch s, counts := t.sample(s); counts {
	case asSample:
		t.record(s, stats.Response)
		t.record(s, stats.Service)
	case asCutOff:
		t.cutOff++
	}
}

func (t *latencyTally) record(s gateSample, kind stats.Kind) {
	t.recorder.Record(stats.Series{Group: t.gate.Group, Kind: kind}, s.took(kind))
	above := int64(ones(s.took(kind) > t.gate.Limit))
	t.above[kind] += above
	step := t.steps[stepKind{s.step, kind}]
	t.steps[stepKind{s.step, kind}] = stepCount{step.samples + 1, step.above + above}
}

// findBreak judges the steps of the ramps. As for the whole gate, only the service's own time fails one if requests left late.
func (t *latencyTally) findBreak(ramps []verdict.Ramp, late bool) *verdict.Break {
	return findBreak(ramps, func(step rampStep) result.Status {
		own := t.steps[stepKind{step, t.gate.Kind}]
		proof := own
		if late {
			proof = t.steps[stepKind{step, stats.Service}]
		}
		switch {
		case own.samples > 0 && !exceeds(own.above, own.samples, 1-t.gate.Quantile):
			return result.Held
		case proof.above >= stats.FewestAbove(t.gate.Quantile, proof.samples):
			return result.Violated
		}
		return result.Inconclusive
	})
}

// judge decides the gate. late says why requests left late. The service then did not get the planned load, so the gate
// cannot pass, and only the service's own time can fail it.
func (t *latencyTally) judge(late []string) verdict.Gate {
	t.recorder.Flush()
	v := t.judgeKind(t.gate.Kind)
	if v.Status == result.Held && float64(t.cutOff) > (1-t.gate.Quantile)*float64(v.Samples+t.cutOff) {
		v.Status = result.Inconclusive
		v.Why = fmt.Sprintf("%d requests timed out before they reached the limit; raise the deadline of their phase", t.cutOff)
	}
	// The service time of undisturbed requests is a limit for any scenario, and promises nothing about a rate.
	if len(late) == 0 || t.gate.Group == Undisturbed && t.gate.Kind == stats.Service {
		return v
	}
	if t.judgeKind(stats.Service).Status != result.Violated {
		v.Status, v.Why = result.Inconclusive, late[0]
		return v
	}
	v.Status = result.Violated
	v.Why = fmt.Sprintf("requests were sent late, but for %d of %d the service alone took longer than the limit", t.above[stats.Service], v.Samples)
	return v
}

// judgeKind compares one kind of time with the limit.
func (t *latencyTally) judgeKind(kind stats.Kind) verdict.Gate {
	g := t.gate
	g.Kind = kind
	series := stats.Series{Group: g.Group, Kind: kind}
	quantile := t.times.Quantile(series, g.Quantile)
	summary := t.times.Summary(series)
	summary.Quantiles = []stats.Quantile{quantile}
	v := JudgeGates([]Gate{g}, []stats.Summary{summary})[0]
	v.Name, v.Less = t.name(), g.Less
	switch {
	case quantile.Known:
	case stats.ProvesAbove(g.Quantile, t.above[kind], v.Samples):
		v.Status = result.Violated
		v.Why = fmt.Sprintf("%d of %d requests took longer than the limit", t.above[kind], v.Samples)
	default:
		v.Why += fmt.Sprintf(", which needs %d", stats.SamplesNeeded(g.Quantile))
	}
	return v
}
