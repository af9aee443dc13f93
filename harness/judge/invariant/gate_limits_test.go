package invariant

import (
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// traffic is a number of equal attempts. Times are milliseconds.
type traffic struct {
	n        int
	answer   contract.Answer // or "lost"
	at, took int64
	waited   int64 // for a free client
	cause    string
}

// judgeTraffic judges gates on a history with a fault from 10 s to 11 s, and a hold from 30 s to 31 s.
func judgeTraffic(gates Gates, late bool, list []traffic) verdict.Gate {
	s := newStory()
	s.fault([]history.Part{history.PartStore}, 10_000, 11_000)
	for _, tr := range list {
		for range tr.n {
			s.ask(s.order(k1, "r"), tr.at+tr.waited, tr.at+tr.waited+tr.took, tr.answer)
			a := s.events[len(s.events)-1].Attempt
			a.IntendedNS, a.Cause = tr.at*ms, tr.cause
		}
	}
	s.events = append(s.events, history.Event{Held: &history.Held{FromNS: 30_000 * ms, UntilNS: 31_000 * ms}})
	var run verdict.Run
	if late {
		run.Late = []string{"all clients were busy"}
	}
	gates.Recovery = 5 * time.Second
	JudgeLimits(gates, s.input(), &run)
	return run.Verdict.Gates[0]
}

func TestALatencyGateJudgesTheServiceAndNotTheHarness(t *testing.T) {
	const fresh, limit = contract.AnswerFresh, 500 * time.Millisecond
	orders := Gate{Group: "order fresh", Quantile: 0.99, Limit: limit}
	flag := Gate{Group: Undisturbed, Kind: stats.Service, Quantile: 0.99, Limit: limit}
	delayed := flag
	delayed.Less = 400 * time.Millisecond
	at := func(q float64) Gate { return Gate{Group: stats.All, Quantile: q, Limit: limit} }
	quick := traffic{n: 500, answer: fresh, took: 10}
	slowTenth := []traffic{{n: 900, answer: fresh, took: 10}, {n: 100, answer: fresh, took: 900}}
	for name, c := range map[string]struct {
		gate    Gate
		late    bool
		traffic []traffic
		want    result.Status
	}{
		"quick":                             {orders, false, []traffic{quick}, result.Held},
		"p85 is below the slow tenth":       {at(0.85), false, slowTenth, result.Held},
		"p95 is within the slow tenth":      {at(0.95), false, slowTenth, result.Violated},
		"slow, so requests left late":       {orders, true, []traffic{{n: 500, answer: fresh, took: 1000, waited: 5000}}, result.Violated},
		"only the wait for a client":        {orders, true, []traffic{{n: 500, answer: fresh, took: 10, waited: 5000}}, result.Inconclusive},
		"quick, without the planned load":   {orders, true, []traffic{quick}, result.Inconclusive},
		"the flag promises no rate":         {flag, true, []traffic{{n: 500, answer: fresh, took: 10, waited: 5000}}, result.Held},
		"few samples, all slow":             {orders, false, []traffic{{n: 20, answer: fresh, took: 1000}}, result.Violated},
		"few samples, one slow":             {orders, false, []traffic{{n: 99, answer: fresh, took: 10}, {n: 1, answer: fresh, took: 1000}}, result.Inconclusive},
		"no samples":                        {orders, false, nil, result.Inconclusive},
		"slow, and refuses nearly all":      {flag, false, []traffic{{n: 10, answer: fresh, took: 1000}, {n: 5000, answer: contract.AnswerStoreDown, took: 1}}, result.Violated},
		"refuses all":                       {flag, false, []traffic{{n: 500, answer: contract.AnswerStoreDown, took: 1}}, result.Inconclusive},
		"every request times out":           {orders, true, []traffic{{n: 50, answer: "lost", cause: history.CauseTimeout, took: 5000}}, result.Violated},
		"time-outs before the limit":        {flag, false, []traffic{quick, {n: 50, answer: "lost", cause: history.CauseTimeout, took: 100}}, result.Inconclusive},
		"clients hang up as planned":        {flag, false, []traffic{quick, {n: 50, answer: "lost", cause: history.CauseGaveUp, took: 900}}, result.Held},
		"slow in a fault":                   {flag, false, []traffic{quick, {n: 50, answer: fresh, at: 9500, took: 1000}}, result.Held},
		"slow in the recovery":              {flag, false, []traffic{quick, {n: 50, answer: fresh, at: 15_000, took: 1000}}, result.Held},
		"slow after the recovery":           {flag, false, []traffic{quick, {n: 50, answer: fresh, at: 17_000, took: 1000}}, result.Violated},
		"slow in a hold":                    {flag, false, []traffic{quick, {n: 50, answer: fresh, at: 30_000, took: 1000}}, result.Held},
		"an endpoint's group counts faults": {orders, false, []traffic{quick, {n: 50, answer: fresh, at: 9500, took: 1000}}, result.Violated},
		"the scenario delays the handler":   {delayed, false, []traffic{{n: 500, answer: fresh, took: 800}}, result.Held},
		"a deadline within that delay":      {delayed, false, []traffic{quick, {n: 50, answer: "lost", cause: history.CauseTimeout, took: 200}}, result.Held},
		"a replay has no such delay":        {delayed, false, []traffic{{n: 500, answer: contract.AnswerReplay, took: 800}}, result.Violated},
	} {
		got := judgeTraffic(Gates{Latency: []Gate{c.gate}}, c.late, c.traffic)
		if got.Status != c.want || got.Status == result.Inconclusive && got.Why == "" {
			t.Errorf("%s: %+v, want %v", name, got, c.want)
		}
	}
}

func TestTheLimitOnErrorsLeavesOutThoseThatTheHarnessCauses(t *testing.T) {
	limit := 0.01
	for name, c := range map[string]struct {
		traffic traffic
		errors  int64
		want    result.Status
	}{
		"at the limit":                           {traffic{n: 1, answer: contract.AnswerFailed}, 1, result.Held},
		"500":                                    {traffic{n: 2, answer: contract.AnswerFailed}, 2, result.Violated},
		"503":                                    {traffic{n: 2, answer: contract.AnswerStoreDown}, 2, result.Violated},
		"time-outs":                              {traffic{n: 2, answer: "lost", cause: history.CauseTimeout, took: 5000}, 2, result.Violated},
		"a deadline within the scenario's delay": {traffic{n: 2, answer: "lost", cause: history.CauseTimeout, took: 200}, 0, result.Held},
		"no connection":                          {traffic{n: 2, answer: "unsent", cause: history.CauseRefused}, 2, result.Violated},
		"409":                                    {traffic{n: 50, answer: contract.AnswerInFlight}, 0, result.Held},
		"422":                                    {traffic{n: 50, answer: contract.AnswerMismatch}, 0, result.Held},
		"clients hang up":                        {traffic{n: 50, answer: "lost", cause: history.CauseGaveUp}, 0, result.Held},
		"in a fault":                             {traffic{n: 50, answer: contract.AnswerStoreDown, at: 10_500}, 0, result.Held},
		"in the recovery":                        {traffic{n: 50, answer: contract.AnswerStoreDown, at: 15_000}, 0, result.Held},
		"after the recovery":                     {traffic{n: 50, answer: contract.AnswerStoreDown, at: 17_000}, 50, result.Violated},
	} {
		got := judgeTraffic(Gates{MaxErrors: &limit, Delay: time.Second}, false, []traffic{{n: 99, answer: contract.AnswerFresh}, c.traffic})
		if got.Status != c.want || got.Errors.Count != c.errors {
			t.Errorf("%s: %v with %d errors, want %v with %d", name, got.Status, got.Errors.Count, c.want, c.errors)
		}
	}
	onlyInFault := []traffic{{n: 99, answer: contract.AnswerFresh, at: 10_500}}
	if got := judgeTraffic(Gates{MaxErrors: &limit}, false, onlyInFault); got.Status != result.Inconclusive {
		t.Errorf("without an undisturbed request: %v", got.Status)
	}
}

func TestAnErrorThatARequestProvokesIsNotCounted(t *testing.T) {
	s := newStory()
	s.ask(s.order(k1, "r"), 0, 10, contract.AnswerFresh)
	s.ask(s.op(k1, 5, "order", "r"), 20, 30, contract.AnswerFailed)
	s.ops[1].Spelling = "scope: another user"
	var run verdict.Run
	JudgeLimits(Gates{MaxErrors: new(0.0)}, s.input(), &run)
	if got := run.Verdict.Gates[0]; got.Status != result.Held || got.Samples != 1 {
		t.Errorf("%+v", got)
	}
}

func TestAnUnknownGroupIsRefusedWithTheKnownOnes(t *testing.T) {
	c := newStory().in.Contract
	for group, known := range map[string]bool{
		"all": true, "undisturbed": true, "lost": true, "order fresh": true, "checkout in-flight": true, "order": true,
		"order frsh": false, "ordr fresh": false, "ordr": false, "order done": false, " ": false,
	} {
		err := Gate{Group: group}.CheckGroup(c)
		if known != (err == nil) {
			t.Errorf("%q: %v", group, err)
		}
		if err != nil && (!strings.Contains(err.Error(), "order fresh") || strings.Contains(err.Error(), "\n")) {
			t.Errorf("%q: the message must list the groups in one line: %v", group, err)
		}
	}
}
