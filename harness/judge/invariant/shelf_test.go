package invariant

import (
	"math"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
)

func TestAShelfChangesNoVerdictAndNoWitness(t *testing.T) {
	answers := []contract.Answer{"cut", "unsent", "lost", contract.AnswerFresh, contract.AnswerReplay, contract.AnswerInFlight, contract.AnswerFailed}
	rapid.Check(t, func(t *rapid.T) {
		s := drawRun(t)
		for range rapid.IntRange(0, 4).Draw(t, "more attempts") {
			at := rapid.Int64Range(0, 300).Draw(t, "at")
			s.ask(rapid.Int64Range(1, int64(len(s.ops))).Draw(t, "operation"), at, at+5, pick(t, answers))
		}
		pick(t, mutations).breakIt(t, s)
		loose, shelved := s.input(IDs()...), s.input(IDs()...)
		loose.looseOps, shelved.looseOps = math.MaxInt, 1
		loose.Limits.CrossKeys, shelved.Limits.CrossKeys = -1, -1 // porcupine has a time limit
		if diff := cmp.Diff(Judge(loose), Judge(shelved)); diff != "" {
			t.Fatal(diff)
		}
	})
}

func TestTheIndexHoldsOnlyTheFirstOperationsOfAKey(t *testing.T) {
	ix := newIndex(crowd(1000).input())
	sc := ix.scopes[0]
	if ix.ops.Len() != mostLooseOps || len(sc.loose) != 0 {
		t.Errorf("it holds %d operations and %d attempts", ix.ops.Len(), len(sc.loose))
	}
	if len(sc.ops()) != 1000 || len(sc.attempts()) != 1000 {
		t.Errorf("the rules see %d operations and %d attempts", len(sc.ops()), len(sc.attempts()))
	}
}
