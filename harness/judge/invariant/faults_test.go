package invariant

import (
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// strike tells one fault of several: its moments in milliseconds, and the replica that it strikes, or 0.
func (s *story) strike(id, replica int, affects []history.Part, struck, began, healed int64) {
	for _, f := range []history.Fault{
		{Phase: history.FaultStriking, AtNS: struck * ms},
		{Phase: history.FaultBegan, AtNS: began * ms},
		{Phase: history.FaultHealing, AtNS: healed * ms},
		{Phase: history.FaultHealed, AtNS: healed * ms, Hits: 7},
	} {
		f.ID, f.Name, f.Affects, f.Replica, f.Total = id, "path-refuse", affects, replica, replica == 0
		s.events = append(s.events, history.Event{Fault: &f})
	}
}

func (s *story) windows(t *testing.T) []verdict.Window {
	t.Helper()
	in := s.input()
	run := verdict.Run{Verdict: Judge(in)}
	Summarize(in, &run)
	return run.Windows
}

// twoFaults is one key struck by the first fault and executed twice, one struck by both that never settled, one by none.
func twoFaults() *story {
	s := newStory()
	s.strike(1, 0, storePath, 90, 100, 200)
	s.strike(2, 0, storePath, 300, 300, 400)
	s.ask(s.order(k1, "a"), 80, 95, contract.AnswerFresh) // done before it began, but not before it struck
	s.execute(1)
	s.execute(1)
	stuck := s.order(k2, "b")
	s.ask(stuck, 150, 160, contract.AnswerStoreDown)
	s.ask(stuck, 350, 360, "lost")
	s.stuck(stuck, "lost")
	calm := s.order("33333333-3333-4333-8333-333333333333", "c")
	s.ask(calm, 500, 510, contract.AnswerFresh)
	s.execute(calm)
	return s
}

func TestEachFaultIsChargedWithWhatItStruckAndWithNothingElse(t *testing.T) {
	list := twoFaults().windows(t)
	if len(list) != 2 {
		t.Fatalf("%d faults, want 2", len(list))
	}
	for i, want := range []struct{ keys, shared, twice, lost, stuck, unsettled, attempts int64 }{
		{keys: 2, shared: 1, twice: 1, stuck: 1, unsettled: 1, attempts: 2},
		{keys: 1, shared: 1, twice: 0, stuck: 1, unsettled: 1, attempts: 1},
	} {
		w := list[i]
		if w.Keys != want.keys || w.Shared != want.shared || *w.Twice != want.twice || *w.Lost != want.lost || *w.Stuck != want.stuck ||
			w.Unsettled != want.unsettled || w.Attempts != want.attempts {
			t.Errorf("fault %d: %+v (twice %d, lost %d, stuck %d), want %+v", w.Fault, w, *w.Twice, *w.Lost, *w.Stuck, want)
		}
		if w.Kind != "path-refuse" || w.Hits != 7 || w.UntilNS == 0 {
			t.Errorf("fault %d is described as %+v", w.Fault, w)
		}
	}
	if a := list[0].Answers; a.OK != 1 || a.Unavailable != 1 {
		t.Errorf("answers in the first fault: %+v", a)
	}
	if a := list[1].Answers; a.None != 1 {
		t.Errorf("answers in the second fault: %+v", a)
	}
}

func TestInvariantsSayForEachFaultWhatTheyLookedAtAndFound(t *testing.T) {
	v := Judge(twoFaults().input())
	cases := []struct {
		id            string
		looked, count [2]int64
	}{
		{"at-most-once", [2]int64{2, 1}, [2]int64{1, 0}},
		{"acked-durable", [2]int64{1, 0}, [2]int64{1, 0}}, // two orders are not what was acknowledged
		{"recovers", [2]int64{2, 1}, [2]int64{1, 1}},
		{"fail-closed", [2]int64{1, 1}, [2]int64{0, 0}},
		{"fail-open", [2]int64{}, [2]int64{}},
		{"zombie-fenced", [2]int64{}, [2]int64{}},
	}
	for _, c := range cases {
		f := findingOf(v, c.id)
		if len(f.Faults) != 2 {
			t.Fatalf("%s says nothing for each fault: %+v", c.id, f.Faults)
		}
		for i, tally := range f.Faults {
			if tally.Fault != i+1 || tally.Looked != c.looked[i] || tally.Count != c.count[i] || tally.Missing != 0 {
				t.Errorf("%s in fault %d: %+v, want %d looked at, %d violations", c.id, i+1, tally, c.looked[i], c.count[i])
			}
			if (tally.Count > 0) != (tally.Example != "") {
				t.Errorf("%s in fault %d: an example goes with a violation: %+v", c.id, i+1, tally)
			}
		}
	}
}

func TestAnAcknowledgedKeyWithoutItsOrderIsLostInTheFaultThatStruckIt(t *testing.T) {
	s := newStory()
	s.strike(1, 0, bothPaths, 100, 100, 200)
	s.ask(s.order(k1, "a"), 90, 110, contract.AnswerFresh)
	if w := s.windows(t)[0]; *w.Lost != 1 || *w.Twice != 0 || *w.Stuck != 0 {
		t.Errorf("lost %d, twice %d, stuck %d", *w.Lost, *w.Twice, *w.Stuck)
	}
}

func TestAFaultOfOneReplicaIsNotChargedWithRequestsToAnother(t *testing.T) {
	s := newStory()
	s.strike(1, 2, bothPaths, 100, 100, 200)
	for n, replica := range []int{1, 2} {
		s.ask(s.order([]string{k1, k2}[n], "a"), 110, 120, contract.AnswerFailed)
		s.events[len(s.events)-1].Attempt.Replica = replica
		s.stuck(int64(n+1), contract.AnswerFailed)
	}
	w := s.windows(t)[0]
	if w.Attempts != 1 || w.Keys != 1 || *w.Stuck != 1 {
		t.Errorf("%d attempts, %d keys, %d stuck", w.Attempts, w.Keys, *w.Stuck)
	}
}

func TestWhatWasNotJudgedIsNotShownAsNone(t *testing.T) {
	s := twoFaults()
	s.set.Orders, s.set.Audits, s.set.Charges = nil, nil, nil
	if w := s.windows(t)[0]; w.Twice != nil || w.Lost != nil {
		t.Errorf("twice %v, lost %v without any rows to tell", w.Twice, w.Lost)
	}
}

// series makes marks one millisecond apart from 1 ms on, one a letter: e an error, anything else an answer.
func series(letters string) (list []mark) {
	for i, c := range letters {
		list = append(list, mark{done: int64(i+1) * ms, bad: c == 'e'})
	}
	return list
}

func TestErrorsEndWithTheLastOneBeforeTheNextFault(t *testing.T) {
	good := strings.Repeat(".", stretch)
	cases := []struct {
		name, marks string
		until       int64
		want        time.Duration
		known       bool
	}{
		{"at once", good, forever, 0, true},
		{"after three errors", "eee" + good, forever, 3 * time.Millisecond, true},
		{"a lone success is no recovery", "e.e" + good, forever, 3 * time.Millisecond, true},
		{"nor is a quiet stretch before more errors", good + "ee" + good, forever, 22 * time.Millisecond, true},
		{"errors until the end", good + "ee", forever, 0, false},
		{"those of the next fault", "e" + good + "ee", 21 * ms, time.Millisecond, true},
		{"never", strings.Repeat("e", 3*stretch), forever, 0, false},
		{"too few", good[1:], forever, 0, false},
		{"nothing", "", forever, 0, false},
		{"not before the next strike", "e" + good, int64(stretch) * ms, 0, false},
	}
	for _, c := range cases {
		got, why := errorsBack(series(c.marks), 0, c.until)
		if got != c.want || (why == "") != c.known {
			t.Errorf("%s: %v, %q", c.name, got, why)
		}
	}
}

func TestNoErrorFollowsTheEndOfTheErrors(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		letters := rapid.StringMatching(`([.e]{0,5}\.{0,30}){0,3}`).Draw(t, "marks")
		got, why := errorsBack(series(letters), 0, forever)
		if why == "" && got.Milliseconds() != int64(strings.LastIndex(letters, "e")+1) {
			t.Fatalf("errors ended after %v", got)
		}
	})
}

func TestOnlyAKeyWithoutARaceShowsAHarmAfterAFailure(t *testing.T) {
	for retriedAt, isAfterFailure := range map[int64]bool{155: false, 250: true} {
		s := newStory()
		s.strike(1, 0, storePath, 90, 100, 200)
		op := s.order(k1, "a")
		s.ask(op, 150, 160, contract.AnswerStoreDown)
		s.ask(op, retriedAt, retriedAt+10, contract.AnswerFresh)
		s.execute(op)
		s.execute(op)
		findings := Judge(s.input()).Findings
		v := findings[slices.IndexFunc(findings, func(f verdict.Finding) bool { return f.Invariant == "at-most-once" })].Violations[0]
		if v.Harms == "" || (v.AfterFailure == v.Harms) != isAfterFailure {
			t.Errorf("retried at %d ms: of %q, %q follow a failure", retriedAt, v.Harms, v.AfterFailure)
		}
	}
}

func TestARequestThatWasKilledRacesWithNoRetry(t *testing.T) {
	for fault, isAfterFailure := range map[string]bool{"replica-kill": true, "path-hang": false} {
		s := newStory()
		s.strike(1, 0, nil, 90, 100, 200)
		for _, e := range s.events {
			e.Fault.Name = fault
		}
		op := s.order(k1, "a")
		s.ask(op, 80, 110, "lost")
		s.ask(op, 250, 260, contract.AnswerFresh)
		s.execute(op)
		s.execute(op)
		findings := Judge(s.input()).Findings
		v := findings[slices.IndexFunc(findings, func(f verdict.Finding) bool { return f.Invariant == "at-most-once" })].Violations[0]
		if v.Harms == "" || (v.AfterFailure == v.Harms) != isAfterFailure {
			t.Errorf("%s: of %q, %q follow a failure", fault, v.Harms, v.AfterFailure)
		}
	}
}

func TestTheKeysOfARunAreThoseOfItsRoutes(t *testing.T) {
	withReads, onlyReads := []verdict.Endpoint{{Keys: 5}, {}, {Keys: 4}}, []verdict.Endpoint{{}}
	if a, b := keysOfRoutes(withReads, 12), keysOfRoutes(onlyReads, 12); a != 9 || b != 12 {
		t.Errorf("%d and %d keys, want 9 and 12", a, b)
	}
}
