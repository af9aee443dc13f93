package invariant

import (
	"cmp"
	"fmt"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/base/stats"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
)

// latencyTally collects the samples of one latency gate.
type latencyTally struct {
	gate     Gate
	group    gateGroup
	times    stats.Set
	recorder *stats.Recorder
	above    map[stats.Kind]int64 // samples above the limit
	cutOff   int64                // attempts that timed out before the limit, so that their time is not known
}

func newLatencyTally(g Gate) *latencyTally {
	g.Kind = cmp.Or(g.Kind, stats.Response)
	t := &latencyTally{gate: g, group: parseGroup(g.Group), above: map[stats.Kind]int64{}}
	t.recorder = t.times.Recorder()
	return t
}

// add counts an attempt if it belongs to the gate's group. An error never counts in the service's favour: a quick 503 is
// left out, and a request that times out after the limit is a slow one.
func (t *latencyTally) add(s gateSample) {
	if s.timedOutWithin(t.gate.Less) {
		return
	}
	if t.gate.Less > 0 && s.mayHaveRunHandler() {
		s.response = max(s.response-t.gate.Less, time.Microsecond)
		s.service = max(s.service-t.gate.Less, time.Microsecond)
	}
	switch {
	case !s.failed || s.disturbed || !t.group.expectsSuccess(s.route):
		if t.group.has(s) {
			t.record(s)
		}
	case s.service > t.gate.Limit:
		t.record(s)
	case s.timedOut:
		t.cutOff++
	}
}

func (t *latencyTally) record(s gateSample) {
	t.recordTime(stats.Response, s.response)
	t.recordTime(stats.Service, s.service)
}

func (t *latencyTally) recordTime(kind stats.Kind, took time.Duration) {
	t.recorder.Record(stats.Series{Group: t.gate.Group, Kind: kind}, took)
	if took > t.gate.Limit {
		t.above[kind]++
	}
}

// judge decides the gate. late says why requests left late. The service then did not get the planned load, so the gate
// cannot pass, and only the service's own time can fail it.
func (t *latencyTally) judge(late []string) verdict.Gate {
	t.recorder.Flush()
	v := t.judgeKind(t.gate.Kind)
	if v.Status == verdict.Held && float64(t.cutOff) > (1-t.gate.Quantile)*float64(v.Samples+t.cutOff) {
		v.Status = verdict.Inconclusive
		v.Why = fmt.Sprintf("%d requests timed out before they reached the limit; raise the deadline of their phase", t.cutOff)
	}
	// The service time of undisturbed requests is a limit for any scenario, and promises nothing about a rate.
	if len(late) == 0 || t.gate.Group == Undisturbed && t.gate.Kind == stats.Service {
		return v
	}
	if t.judgeKind(stats.Service).Status != verdict.Violated {
		v.Status, v.Why = verdict.Inconclusive, late[0]
		return v
	}
	v.Status = verdict.Violated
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
	if g.Less > 0 {
		v.Name += " less " + g.Less.String()
	}
	switch {
	case quantile.Known:
	case stats.ProvesAbove(g.Quantile, t.above[kind], v.Samples):
		v.Status = verdict.Violated
		v.Why = fmt.Sprintf("%d of %d requests took longer than the limit", t.above[kind], v.Samples)
	default:
		v.Why += fmt.Sprintf(", which needs %d", stats.SamplesNeeded(g.Quantile))
	}
	return v
}
