package invariant

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// due tells a new order that was due at a time, waited for a client, and took some more. Times are milliseconds.
func (s *story) due(at, waited, took int64, answer contract.Answer) *history.Attempt {
	a := told[answer]
	a.Op, a.N, a.Outcome = s.order(fmt.Sprint("key-", len(s.ops)), "r"), 1, history.Returned
	if answer == "lost" {
		a.Outcome, a.Cause = history.Lost, history.CauseTimeout
	}
	a.IntendedNS, a.SentNS, a.DoneNS = at*ms, (at+waited)*ms, (at+waited+took)*ms
	s.events = append(s.events, history.Event{Attempt: &a})
	return &a
}

func (s *story) summary() (run verdict.Run) {
	Summarize(s.input(), &run)
	return run
}

func TestTheTimeAxisCountsFromWhenARequestWasDue(t *testing.T) {
	s := newStory()
	s.due(0, 0, 1000, contract.AnswerFresh)
	s.due(2000, 5000, 1000, contract.AnswerFresh)
	s.due(3000, 0, 4000, "lost")
	s.due(4000, 0, 5, "lost").Cause = history.CauseGaveUp
	got := map[time.Duration]time.Duration{}
	for _, slot := range s.summary().Timeline {
		if slot.Due.Count > 0 {
			got[time.Duration(slot.AtNS+slot.ForNS/2).Round(time.Second)] = slot.Due.P99
		}
	}
	want := map[time.Duration]time.Duration{0: time.Second, 2 * time.Second: 6 * time.Second, 3 * time.Second: 4 * time.Second}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestOnlyWhatWasSentIsCounted(t *testing.T) {
	s := newStory()
	s.due(0, 0, 1, contract.AnswerFresh)
	s.ask(1, 2, 3, contract.AnswerReplay)
	s.order("never sent", "r")
	s.order("never sent either", "r")
	run := s.summary()
	if c := run.Counts; c.Keys != 1 || c.Operations != 1 || c.NotBegun != 2 || run.Endpoints[0].Operations != 1 {
		t.Errorf("%+v, %+v", c, run.Endpoints)
	}
}

func TestFailuresAreGroupedByStatusAndText(t *testing.T) {
	s := newStory()
	fail := func(at int64, body string) { s.due(at, 0, 1, contract.AnswerFailed).Body = []byte(body) }
	fail(30, "deadlock in order 17 of a9f3-77")
	fail(10, "deadlock in order 4 of 00b1-e2")
	fail(20, "deadlock in order 4 of 00b1-e2")
	fail(40, "<!doctype html>\n<title>500 Internal\n Server Error</title><p>Sorry")
	s.due(50, 0, 1, "lost")
	s.due(60, 0, 1, "lost").Cause = history.CauseInterrupted
	s.due(70, 0, 1, contract.AnswerFresh)
	want := []verdict.Failure{
		{Ended: "failed", Status: 500, Text: "deadlock in order … of …", Error: true, Count: 3, FirstNS: 11 * ms, LastNS: 31 * ms},
		{Ended: "failed", Status: 500, Text: "500 Internal Server Error", Error: true, Count: 1, FirstNS: 41 * ms, LastNS: 41 * ms},
		{Ended: "lost", Cause: "timeout", Error: true, Count: 1, FirstNS: 51 * ms, LastNS: 51 * ms},
		{Ended: "lost", Cause: "interrupted", Count: 1, FirstNS: 61 * ms, LastNS: 61 * ms},
	}
	if diff := cmp.Diff(want, s.summary().Failures); diff != "" {
		t.Error(diff)
	}
}

func TestManyTextsShareARowAndAreAllCounted(t *testing.T) {
	s := newStory()
	for letter := range 26 {
		s.due(0, 0, 1, contract.AnswerFailed).Body = []byte{byte('a' + letter)}
	}
	if got := s.summary().Failures; len(got) != mostTexts+1 || got[0].Text != otherTexts || got[0].Count != 26-mostTexts {
		t.Errorf("%+v", got)
	}
}

func TestAGateBreaksAtTheRateFromWhichItIsNeverKeptAgain(t *testing.T) {
	quick, slow, queued, failed := [2]int64{0, 10}, [2]int64{0, 900}, [2]int64{900, 10}, [2]int64{0, 1}
	during := func(from, until int64, times [2]int64) func(int64) [2]int64 {
		return func(second int64) [2]int64 {
			if second >= from && second < until {
				return times
			}
			return quick
		}
	}
	up, down := Ramp{"ramp", 100, 300, 20 * time.Second}, Ramp{"ramp", 300, 100, 20 * time.Second}
	for name, c := range map[string]struct {
		ramp  Ramp
		late  bool
		times func(second int64) [2]int64
		gate  int
		want  *verdict.Break
	}{
		"slow from the middle":      {up, false, during(10, 20, slow), 0, &verdict.Break{Phase: "ramp", AtNS: 15_500 * ms, Kept: 200, Rate: 210}},
		"slow from the start":       {up, false, during(0, 20, slow), 0, &verdict.Break{Phase: "ramp", AtNS: 5_500 * ms, Rate: 110}},
		"a passing stall":           {up, false, during(5, 7, slow), 0, nil},
		"a falling ramp":            {down, false, during(0, 5, slow), 0, &verdict.Break{Phase: "ramp", AtNS: 9_500 * ms, Kept: 250, Rate: 260}},
		"only the clients queue":    {up, true, during(10, 20, queued), 0, nil},
		"errors from three fourths": {up, false, during(15, 20, failed), 1, &verdict.Break{Phase: "ramp", AtNS: 20_500 * ms, Kept: 250, Rate: 260}},
	} {
		s := newStory()
		for at := int64(0); at < 20_000; at += 50 {
			times, answer := c.times(at/1000), contract.AnswerFresh
			if times == failed {
				answer = contract.AnswerFailed
			}
			op := s.due(5000+at, times[0], times[1], answer).Op
			s.ops[op-1].Phase, s.ops[op-1].DueNS = "ramp", at*ms
		}
		var run verdict.Run
		if c.late {
			run.Late = []string{"all clients were busy"}
		}
		JudgeLimits(Gates{Latency: []Gate{{Group: stats.All, Quantile: 0.99, Limit: 500 * time.Millisecond}}, MaxErrors: new(0.01), Ramps: []Ramp{c.ramp}}, s.input(), &run)
		if diff := cmp.Diff(c.want, run.Verdict.Gates[c.gate].Break); diff != "" || run.Verdict.Gates[1-c.gate].Break != nil {
			t.Errorf("%s: %s\n%+v", name, diff, run.Verdict.Gates)
		}
		if len(run.Ramps) != 1 || run.Ramps[0].FromNS != 5000*ms {
			t.Errorf("%s: %+v", name, run.Ramps)
		}
	}
}

// Without faults the watch sees what the judge sees, so it must stop exactly the runs that fail.
func TestTheWatchStopsARunOnlyIfItsGateFails(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		n := rapid.Int64Range(1, 450).Draw(t, "requests")
		bad := rapid.Int64Range(0, min(n, 30)).Draw(t, "slow or failed ones, which come first")
		gates, answer := Gates{MaxErrors: new(0.02)}, contract.AnswerFailed
		if rapid.Bool().Draw(t, "latency") {
			gates, answer = Gates{Latency: []Gate{{Group: stats.All, Quantile: 0.99, Limit: 500 * time.Millisecond}}}, contract.AnswerFresh
		}
		s, watch, stoppedAfter := newStory(), WatchGates(gates, n), 0
		for i := range n {
			took := int64(900)
			if i >= bad {
				took, answer = 10, contract.AnswerFresh
			}
			a := s.due(i, 0, took, answer)
			if watch.Add(&s.ops[i], a, s.in.Contract.Read(received("", a)), false) != "" && stoppedAfter == 0 {
				stoppedAfter = len(s.events)
			}
		}
		fails := func() bool {
			var run verdict.Run
			JudgeLimits(gates, s.input(), &run)
			return run.Verdict.Gates[0].Status == result.Violated
		}
		if whole := fails(); whole != (stoppedAfter > 0) {
			t.Fatalf("stopped after %d; the whole run fails: %v", stoppedAfter, whole)
		}
		if s.events = s.events[:stoppedAfter]; stoppedAfter > 0 && !fails() {
			t.Fatalf("the first %d requests do not fail", stoppedAfter)
		}
	})
}

func TestTheWatchLeavesOutTheErrorsOfFaultsAndHolds(t *testing.T) {
	s, watch := newStory(), WatchGates(Gates{MaxErrors: new(0.0), Recovery: time.Second}, 10)
	breaks := func(at int64, mayBeHeld bool) bool {
		a := s.due(at, 0, 1, contract.AnswerFailed)
		return watch.Add(&s.ops[a.Op-1], a, s.in.Contract.Read(received("", a)), mayBeHeld) != ""
	}
	watch.Fault(history.Fault{ID: 1, Phase: history.FaultStriking, AtNS: 100 * ms})
	inFault := breaks(150, false)
	watch.Fault(history.Fault{ID: 1, Phase: history.FaultHealed, AtNS: 200 * ms})
	if got := [4]bool{inFault, breaks(1100, false), breaks(1300, true), breaks(1300, false)}; got != [4]bool{3: true} {
		t.Errorf("broken in the fault, in its recovery, in a hold, and afterwards: %v", got)
	}
}
