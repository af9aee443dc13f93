package invariant

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// keyless is a story of a service whose rows hold no key. Its names come from a seed.
type keyless struct {
	*story
	table, other, member string
	facts                effect.Facts
	changes              []effect.Change
	rows, attempts       int
}

func newKeyless(seed uint64) *keyless {
	r := rand.New(rand.NewPCG(seed, 1))
	word := func() string { return fmt.Sprintf("%c%c%c", 'a'+r.IntN(26), 'a'+r.IntN(26), 'a'+r.IntN(26)) }
	s := &keyless{story: newStory(), table: "t" + word(), other: "o" + word(), member: word(), rows: r.IntN(1000)}
	s.set = evidence.Set{}
	s.facts = effect.Facts{Started: time.Unix(1e9, 0), Declared: effect.Declared{NoEvidence: true}}
	for n := range 3 {
		key, id := fmt.Sprintf("control-key-%d", n), s.save()
		for _, kind := range []effect.Kind{effect.Fresh, effect.Repetition} {
			answer := s.answer(id)
			s.facts.Controls = append(s.facts.Controls, effect.Window{Kind: kind, Key: key, Status: 201, Answer: answer, Changes: s.changes})
			s.changes = nil
		}
	}
	return s
}

// save executes a request. Two tables number their rows alike.
func (s *keyless) save() int {
	s.rows++
	for table, column := range map[string]string{s.table: `"item": "book"`, s.other: `"note": "placed"`} {
		row := fmt.Appendf(nil, `{"id": %d, %s}`, s.rows, column)
		s.changes = append(s.changes, effect.Change{Store: effect.Postgres, Tx: fmt.Sprint(s.rows), Table: table, Row: fmt.Sprint(s.rows), New: row})
	}
	return s.rows
}

// answer has a count of all orders and the number of its attempt beside the id. Both are ids of rows too.
func (s *keyless) answer(id int) string {
	s.attempts++
	return fmt.Sprintf(`{%q: %d, "item": "book", "a": %d, "b": %d}`, s.member, id, s.rows, s.rows-s.attempts%3)
}

func (s *keyless) tell(op, at int64, id int) {
	s.ask(op, at, at+5, contract.AnswerFresh)
	s.attempt(len(s.events) - 1).Body = []byte(s.answer(id))
}

func (s *keyless) replay(op, at int64, id int) {
	s.ask(op, at, at+5, contract.AnswerReplay)
	s.attempt(len(s.events) - 1).Body = []byte(`{"idempotency_replayed": true, ` + s.answer(id)[1:])
}

// usual sends requests that are each executed once, and answered twice.
func (s *keyless) usual(route string) {
	var again []func()
	for n := range int64(12) {
		op, id := s.op(fmt.Sprintf("%s-key-%d", route, n), 4, route, "r"), s.save()
		s.tell(op, 10*n, id)
		again = append(again, func() { s.replay(op, 150, id) })
	}
	for _, send := range again {
		send()
	}
}

func (s *keyless) judge() verdict.Run {
	s.facts.Traffic = &effect.Window{Kind: effect.Tested, Changes: s.changes}
	s.facts.Routes = []effect.Route{{ID: s.ops[0].Route, Scope: "POST /route", Main: true}}
	in := s.input()
	in.Traffic = &Traffic{Model: effect.Classify(s.facts), Changes: slices.Values(s.changes)}
	var run verdict.Run
	JudgeRun(in, &run)
	return run
}

func TestTwoIdsInTheAnswersOfOneKeyAreTwoExecutions(t *testing.T) {
	for seed := range uint64(20) {
		s := newKeyless(seed)
		s.usual("order")
		if f := findingOf(s.judge().Verdict, "at-most-once"); f.Status != result.Held {
			t.Fatalf("seed %d, a correct service: %+v", seed, f)
		}
		op := s.order(k1, "r")
		s.tell(op, 200, s.save())
		s.tell(op, 210, s.save())
		f := findingOf(s.judge().Verdict, "at-most-once")
		want := fmt.Sprintf("rows %d and %d of %s", s.rows-1, s.rows, s.table)
		if f.Count != 1 || f.Violations[0].Key != k1 || !strings.Contains(f.Violations[0].Sentence, want) {
			t.Fatalf("seed %d: want %s for one key, got %+v", seed, want, f)
		}
	}
}

func TestARouteThatFailsOpenMayRunTwiceOnlyWhileItsStoreIsAway(t *testing.T) {
	for name, c := range map[string]struct {
		at            int64
		lost, whole   bool
		counted       int64
		once, durable result.Status
	}{
		"in the outage":    {at: 10_500, counted: 1, once: result.Held, durable: result.Held},
		"with no database": {at: 10_500, whole: true, counted: 1, once: result.Held, durable: result.Held},
		"long after it":    {at: 30_000, once: result.Violated, durable: result.Held},
		"without its row":  {at: 10_500, lost: true, once: result.Held, durable: result.Violated},
	} {
		s := newKeyless(1)
		s.usual("checkout")
		away := storePath
		if s.in.Contract.TiersByWork = c.whole; c.whole { // the database holds its keys too
			away = databasePath
		}
		s.fault(away, 10_000, 11_000)
		op := s.op(k1, 4, "checkout", "r")
		if c.lost {
			s.tell(op, c.at, s.rows+1)
		} else {
			s.tell(op, c.at, s.save())
			s.tell(op, c.at+10, s.save())
		}
		run := s.judge()
		once, durable := findingOf(run.Verdict, "at-most-once"), findingOf(run.Verdict, "acked-durable")
		if once.Status != c.once || durable.Status != c.durable || run.Windows[0].FailedOpen != c.counted {
			t.Errorf("%s: %+v, %+v, and %d keys failed open", name, once, durable, run.Windows[0].FailedOpen)
		}
	}
}

func TestARouteThatFailsOpenDoesNotPassWithoutALookAtItsWork(t *testing.T) {
	s := newKeyless(1)
	s.fault(storePath, 10_000, 11_000)
	s.ask(s.op(k1, 4, "checkout", "r"), 10_500, 10_505, contract.AnswerFresh) // its answer names no row
	s.ops[0].Body = []byte(`{"unlike": "the controls"}`)
	if f := findingOf(s.judge().Verdict, "acked-durable"); f.Status != result.Inconclusive || !strings.Contains(f.Why, "evidence.executions") {
		t.Errorf("%+v", f)
	}
}

func TestAnOrderThatIsDoubledAndOneThatIsLostDoNotCancelOut(t *testing.T) {
	s := newKeyless(1)
	s.usual("order")
	doubled, lost := s.order(k1, "r"), s.order(k2, "r")
	s.tell(doubled, 200, s.save())
	s.tell(doubled, 210, s.save())
	s.tell(lost, 220, s.rows+7)
	v := s.judge().Verdict
	for id, key := range map[string]string{"at-most-once": k1, "acked-durable": k2} {
		if f := findingOf(v, id); f.Count != 1 || f.Violations[0].Key != key || !v.ByOwners {
			t.Errorf("%s: want only key %s, got %+v", id, key, f)
		}
	}
}

func TestWorkWithoutMarksIsComparedInItsSum(t *testing.T) {
	for extra, want := range []result.Status{result.Held, result.Violated} {
		s := newKeyless(1)
		for n := range int64(12) {
			s.ask(s.order(fmt.Sprint("key-", n), "r"), 10*n, 10*n+5, contract.AnswerFresh) // its answer names no row
			s.save()
		}
		for range extra {
			s.save()
		}
		v := s.judge().Verdict
		f := findingOf(v, "at-most-once")
		if f.Status != want || f.Unit == "keys" || !v.ByOwners || extra > 0 && f.Violations[0].Endpoint != "POST /route" {
			t.Errorf("%d executions too many: %+v", extra, f)
		}
	}
}

func TestTheChangesOfARunAreReadThreeTimes(t *testing.T) {
	s := newKeyless(1)
	s.usual("order")
	op := s.order(k1, "r")
	s.tell(op, 200, s.save())
	s.tell(op, 210, s.save())
	s.judge()
	in, reads := s.input(), 0
	in.Traffic = &Traffic{Model: effect.Classify(s.facts), Changes: func(yield func(effect.Change) bool) {
		reads++
		slices.Values(s.changes)(yield)
	}}
	if f := findingOf(Judge(in), "at-most-once"); f.Count != 1 || reads != 3 {
		t.Errorf("%d reads: %+v", reads, f)
	}
}
