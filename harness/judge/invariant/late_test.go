package invariant

import (
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
)

// late tells that the machine was late for so long until a moment, in milliseconds.
func (s *story) late(until, long int64) {
	s.note(until, history.Note{Kind: history.NoteLate, TookNS: long * ms})
}

// A bound on the clock accuses the server only where the machine kept time.
func TestABoundOnTheClockIsNoProofOnAMachineThatWasLate(t *testing.T) {
	const bound = 6000
	never := func(s *story) {
		s.ask(s.order(k1, "a"), 0, 5, "lost")
		s.stuck(1, "lost")
	}
	tooLate := func(s *story) {
		op := s.order(k1, "a")
		s.ask(op, 0, 5, "lost")
		s.ask(op, 4000, bound+200, contract.AnswerFresh)
		s.attempt(1).Settle = true
		s.execute(op)
	}
	prompt := func(s *story) { // in flight for ever, by a server that has the time to say so
		op := s.order(k1, "a")
		s.ask(op, 0, 5, "lost")
		for at := int64(100); at < bound; at += 100 {
			s.ask(op, at, at+3, contract.AnswerInFlight)
			s.attempt(int(at / 100)).Settle = true
		}
	}
	slow := func(s *story) { // likewise, but one of its executions took as long as the server lets any
		prompt(s)
		s.attempt(3).DoneNS = s.attempt(3).SentNS + 1500*ms
	}
	for _, c := range []struct {
		name  string
		story func(*story)
		late  [][2]int64 // until when, and for how long
		want  result.Status
	}{
		{"never settled, on time", never, nil, result.Violated},
		{"never settled, late", never, [][2]int64{{1000, 400}, {5000, 300}}, result.Inconclusive},
		{"never settled, late for too short", never, [][2]int64{{1000, 200}}, result.Violated},
		{"never settled, late before the bound began", never, [][2]int64{{6, 4000}}, result.Violated},
		{"never settled, late after the bound", never, [][2]int64{{9000, 2900}}, result.Violated},
		{"settled after the bound, on time", tooLate, nil, result.Violated},
		{"settled after the bound, late", tooLate, [][2]int64{{4800, 700}}, result.Inconclusive},
		{"asked and answered all along, late", prompt, [][2]int64{{3000, 2000}}, result.Violated},
		{"asked all along and once slow, late", slow, [][2]int64{{3000, 2000}}, result.Inconclusive},
		{"asked all along and once slow, on time", slow, nil, result.Violated},
	} {
		s := newStory()
		c.story(s)
		for _, l := range c.late {
			s.late(l[0], l[1])
		}
		in := s.input("recovers")
		in.Limits.Recovery = bound * time.Millisecond
		v := Judge(in)
		if ours := len(v.Questions) == 1 && v.Questions[0].Kind == result.Disturbed; ours != (c.want == result.Inconclusive) {
			t.Errorf("%s: %+v", c.name, v.Questions)
		}
		f := findingOf(v, "recovers")
		if f.Status != c.want || (c.want == result.Inconclusive) != strings.Contains(f.Why, "no final answer for 1 key(s): this machine was too busy for ") {
			t.Errorf("%s: %s (%s), want %s", c.name, f.Status, f.Why, c.want)
		}
	}
}

// A fault makes a record expire; its worker fails, cleanup removes the record, and the key is executed anew.
func TestARecordThatWasChangedOnALateMachineProvesNothing(t *testing.T) {
	for _, c := range []struct {
		late int64
		part history.Part
		want result.Status
	}{
		{0, history.PartRecords, result.Violated},
		{200, history.PartRecords, result.Inconclusive},
		{200, history.PartOther, result.Violated},
	} {
		s := newStory()
		first, second, third := s.order(k1, "a"), s.order(k1, "a"), s.order(k1, "a")
		s.ask(first, 0, 20, "lost")
		s.ask(second, 30, 40, contract.AnswerInFlight)
		for at, phase := range []string{history.FaultBegan, history.FaultHealed} {
			s.events = append(s.events, history.Event{Fault: &history.Fault{
				AtNS: int64(25+10*at) * ms, Phase: phase, ID: 1, Name: "records-expire", Affects: []history.Part{c.part}, Hits: 1,
			}})
		}
		s.ask(third, 100, 120, contract.AnswerFresh)
		s.execute(third)
		if c.late > 0 {
			s.late(1000, c.late)
		}
		if f := findingOf(Judge(s.input("legal-transitions")), "legal-transitions"); f.Status != c.want {
			t.Errorf("late for %d ms, %s changed: %s (%s), want %s", c.late, c.part, f.Status, f.Why, c.want)
		}
	}
}

// The answers are legal: the third attempt may have retired a stale record. But the fault has seen the record go.
func TestARecordThatWentInFlightIsNoPass(t *testing.T) {
	for key, want := range map[string]result.Status{k1: result.Inconclusive, k2: result.Held} {
		s := newStory()
		op := s.order(k1, "a")
		s.ask(op, 0, 20, "lost")
		s.note(30, history.Note{Kind: history.NoteRemoved, Key: key, User: 4, Endpoint: "POST /api/trading/orders"})
		s.ask(op, 40, 60, "lost")
		s.ask(op, 100, 120, contract.AnswerFresh)
		s.execute(op)
		s.record(op, "completed")
		if f := findingOf(Judge(s.input("legal-transitions")), "legal-transitions"); f.Status != want {
			t.Errorf("a note about %s: %v %s, want %v", key, f.Status, f.Why, want)
		}
	}
}
