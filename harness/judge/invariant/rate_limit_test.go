package invariant

import (
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

func TestAKeyThatTheRateLimitKeepsOutIsNotStuck(t *testing.T) {
	for status, want := range map[int]result.Status{429: result.Inconclusive, 503: result.Violated} {
		in := replies(oneEndpoint(contract.Spec{}).Contract(), 0, atLast(0, status, "later"))
		f := findingOf(Judge(in), "recovers")
		if f.Status != want || strings.Contains(f.Why, "rate limit") != (status == 429) {
			t.Errorf("%d: %v %s", status, f.Status, f.Why)
		}
	}
}

func TestA429IsCountedApartFromFailures(t *testing.T) {
	in := replies(oneEndpoint(contract.Spec{}).Contract(), 0, reply{done: 5, status: 429})
	totals := newTotals(in)
	for o := range in.Operations {
		totals.addOperation(&o)
	}
	for e := range in.Events {
		if e.Attempt != nil {
			totals.addAttempt(e.Attempt)
		}
	}
	if !slices.ContainsFunc(totals.timeline(), func(s verdict.Slot) bool { return s.Ended["rate-limited"] == 1 }) {
		t.Errorf("%+v", totals.timeline())
	}
}
