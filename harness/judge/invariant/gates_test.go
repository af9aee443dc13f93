package invariant

import (
	"fmt"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

func TestAGateIsJudgedByTheWholeInterval(t *testing.T) {
	const ms = time.Millisecond
	summary := func(known bool, low, value, high time.Duration) []stats.Summary {
		return []stats.Summary{{
			Series: stats.Series{Group: "all", Kind: stats.Response}, Count: 1000,
			Quantiles: []stats.Quantile{{Q: 0.99, Known: known, Low: low, Value: value, High: high}},
		}}
	}
	gate := Gate{Group: "all", Quantile: 0.99, Limit: 10 * ms}
	cases := []struct {
		name      string
		summaries []stats.Summary
		want      result.Status
	}{
		{"within", summary(true, 5*ms, 6*ms, 10*ms), result.Held},
		{"above", summary(true, 11*ms, 12*ms, 13*ms), result.Violated},
		{"astride", summary(true, 9*ms, 10*ms, 11*ms), result.Inconclusive},
		{"too few samples", summary(false, 1*ms, 1*ms, 1*ms), result.Inconclusive},
		{"no such series", nil, result.Inconclusive},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			got := JudgeGates([]Gate{gate}, c.summaries)[0]
			if got.Status != c.want {
				t.Errorf("%v, want %v (%s)", got.Status, c.want, got.Why)
			}
			if got.Status == result.Inconclusive && got.Why == "" {
				t.Error("no reason given")
			}
		})
	}
}

func TestALateGeneratorPutsOnlyLatenciesInDoubt(t *testing.T) {
	limit := func(d time.Duration) []Gate { return []Gate{{Group: "all", Quantile: 0.5, Limit: d}} }
	for name, c := range map[string]struct {
		executions   int
		gates        []Gate
		inTime, late int
	}{
		"correct":        {1, nil, verdict.ExitHeld, verdict.ExitHeld},
		"executed twice": {2, nil, verdict.ExitViolated, verdict.ExitViolated},
		"within a limit": {1, limit(time.Minute), verdict.ExitHeld, verdict.ExitInconclusive},
		"beyond a limit": {1, limit(time.Millisecond), verdict.ExitGate, verdict.ExitInconclusive},
	} {
		for late, want := range map[bool]int{false: c.inTime, true: c.late} {
			s := newStory()
			op := s.order(k1, "r")
			s.ask(op, 0, 10, contract.AnswerFresh)
			for range c.executions {
				s.execute(op)
			}
			for n := range 20 { // enough samples for a median
				other := s.order(fmt.Sprintf("00000000-0000-4000-8000-%012d", 100+n), "r")
				s.ask(other, 10, 10, contract.AnswerFresh) // it was due at 0, and the service took no time
				s.execute(other)
			}
			s.set.Records, s.set.Counters = nil, nil
			if late {
				s.events = append(s.events, history.Event{Note: &history.Note{Kind: history.NoteSentLate, Text: "64ms late"}})
			}
			var run verdict.Run
			JudgeRun(s.input(), &run)
			JudgeLimits(Gates{Latency: c.gates}, s.input(), &run)
			if got := run.Verdict.Exit(); got != want || late != (len(run.Late) == 1) {
				t.Errorf("%s, late %v: exit %d, want %d; %q", name, late, got, want, run.Late)
			}
		}
	}
}
