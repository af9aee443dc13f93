package invariant

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
)

// What a note says has passed is allowed, once; nothing more is.
func TestAnExpiredKeyMayRunOnceMoreForEachExpiry(t *testing.T) {
	expiry := history.Note{Kind: history.NoteExpired, Key: k1, User: 4, Endpoint: "POST /api/trading/orders"}
	otherKey, otherUser := expiry, expiry
	otherKey.Key, otherUser.User = k2, 5
	cases := []struct {
		name       string
		notes      []history.Note
		executions int
		want       result.Status
	}{
		{"no expiry, one run", nil, 1, result.Held},
		{"no expiry, two runs", nil, 2, result.Violated},
		{"one expiry, two runs", []history.Note{expiry}, 2, result.Held},
		{"one expiry, three runs", []history.Note{expiry}, 3, result.Violated},
		{"another key's expiry", []history.Note{otherKey}, 2, result.Violated},
		{"another user's expiry", []history.Note{otherUser}, 2, result.Violated},
		{"nobody's expiry", []history.Note{{Kind: history.NoteExpired}}, 2, result.Violated},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			s := newStory()
			op := s.order(k1, "a")
			s.ask(op, 0, 20, contract.AnswerFresh)
			for _, n := range c.notes {
				s.note(30, n)
			}
			for range c.executions {
				s.execute(op)
			}
			s.record(op, "completed")
			if f := findingOf(Judge(s.input("at-most-once")), "at-most-once"); f.Status != c.want {
				t.Errorf("%v %s, want %v", f.Status, f.Why, c.want)
			}
		})
	}
}

// A fault that leaves the ways to the databases alone excuses nothing.
func TestAFaultBesideTheDatabasesIsNoOutage(t *testing.T) {
	for part, want := range map[history.Part]result.Status{
		history.PartStore: result.Held, history.PartDatabase: result.Violated, history.PartRecords: result.Violated, history.PartOther: result.Violated,
	} {
		s := newStory()
		op := s.op(k1, 4, "account", "a")
		s.ops[op-1].Route = "account"
		checkout := s.op(k2, 4, "checkout", "b")
		s.fault([]history.Part{part}, 10, 500)
		s.ask(checkout, 20, 40, contract.AnswerFresh)
		s.execute(checkout)
		s.set.Charges = s.set.Charges[:1]
		s.execute(checkout)
		s.set.Charges = s.set.Charges[:1] // the provider deduplicates in either case
		if f := findingOf(Judge(s.input("at-most-once")), "at-most-once"); f.Status != want {
			t.Errorf("%s: %v, want %v", part, f.Status, want)
		}
	}
}

// A queue does the job of a killed worker again, at a time that only the team knows.
func TestAJobOfAKilledWorkerMayComeLaterUnlessTheTimeIsStated(t *testing.T) {
	for _, c := range []struct {
		part   history.Part
		stated bool
		want   result.Status
	}{{history.PartJobs, false, result.Inconclusive}, {history.PartJobs, true, result.Violated}, {history.PartDatabase, false, result.Violated}} {
		s := newStory()
		s.fault([]history.Part{c.part}, 10, 50)
		s.ask(s.order(k1, "a"), 0, 20, contract.AnswerFresh)
		in := s.input("acked-durable")
		in.Contract.RecoveryStated = c.stated
		if f := findingOf(Judge(in), "acked-durable"); f.Status != c.want {
			t.Errorf("%s, stated %t: %v %q, want %v", c.part, c.stated, f.Status, f.Why, c.want)
		}
	}
}

func TestAKeyStoredAsItWasSpelledIsThatKey(t *testing.T) {
	const lower, upper = "abcdefab-1111-4111-8111-111111111111", "ABCDEFAB-1111-4111-8111-111111111111"
	s := newStory()
	first, second := s.order(lower, "a"), s.order(lower, "a")
	s.ask(first, 0, 20, contract.AnswerFresh)
	s.ask(second, 30, 40, contract.AnswerFresh)
	s.execute(first)
	s.execute(second)
	s.set.Orders[1].Key = upper
	if f := findingOf(Judge(s.input("at-most-once")), "at-most-once"); f.Status != result.Violated {
		t.Errorf("%v", f.Status)
	}
}

// The answer that a session is gone shows that the erased user made nothing anew: what is left was left by the erasure.
func TestARefusedSessionExcusesNoRecordOfAnErasedUser(t *testing.T) {
	s := newStory()
	op := s.order(k1, "a")
	s.ask(op, 0, 20, contract.AnswerFresh)
	s.record(op, "completed")
	s.note(30, history.Note{Kind: history.NoteErased, User: 4})
	s.ask(op, 40, 50, contract.AnswerRejected)
	s.attempt(2).Status = 401
	if f := findingOf(Judge(s.input("erasure")), "erasure"); f.Status != result.Violated {
		t.Errorf("%v", f.Status)
	}
}

// On tier 2 the read that writes a replay's row may time out: the row is there, and the request went on without the store.
func TestAReplayRowMayBelongToARequestThatWentOnWithoutTheStore(t *testing.T) {
	for unavailable, want := range map[float64]result.Status{0: result.Violated, 1: result.Held} {
		s := newStory()
		first, second, third := s.op(k1, 4, "checkout", "a"), s.op(k1, 4, "checkout", "a"), s.op(k1, 4, "checkout", "a")
		s.ask(first, 0, 10, contract.AnswerFresh)
		s.ask(second, 20, 30, contract.AnswerReplay)
		s.ask(third, 40, 50, contract.AnswerFresh)
		s.replayed(second)
		s.replayed(third)
		if unavailable > 0 {
			s.set.Counters[evidence.CounterName("idempotency_store_unavailable_total", "POST /api/billing/checkout")] = unavailable
		}
		if f := findingOf(Judge(s.input("replay-audited")), "replay-audited"); f.Status != want {
			t.Errorf("%v unavailable: %v, want %v", unavailable, f.Status, want)
		}
	}
}
