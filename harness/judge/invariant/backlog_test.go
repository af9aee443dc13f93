package invariant

import (
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
)

func TestTheBacklogOfARampIsNoBlockedKey(t *testing.T) {
	type retry struct {
		op, sent, done int64
		answer         contract.Answer
	}
	const lost, busy, done = "lost", contract.AnswerInFlight, contract.AnswerFresh
	silent := []retry{{1, 1000, 20_000, lost}, {2, 1000, 20_000, lost}}
	for _, c := range []struct {
		name, phase string
		retries     []retry // the traffic ends at 1000, and the bound is 10,000
		want        result.Status
	}{
		{"no retry gets through", "ramp", silent, result.Inconclusive},
		{"the same without a ramp", "steady", silent, result.Violated},
		{"it drains in time", "ramp", []retry{{1, 1000, 2000, done}, {2, 1000, 3000, done}}, result.Held},
		{"it drains late", "ramp", []retry{{1, 1000, 12_000, done}, {2, 1000, 20_000, done}}, result.Inconclusive},
		{"a key is not asked for long enough afterwards", "ramp", []retry{{1, 1000, 8000, done}, {2, 12_000, 12_010, busy}}, result.Inconclusive},
		{"a key stays in progress afterwards", "ramp", []retry{{1, 1000, 8000, done}, {2, 19_000, 19_010, busy}}, result.Violated},
		{"a key hangs afterwards", "ramp", []retry{{1, 1000, 8000, done}, {2, 1000, 20_000, lost}}, result.Violated},
		{"all keys stay in progress", "ramp", []retry{{1, 12_000, 12_010, busy}, {2, 12_000, 12_010, busy}}, result.Violated},
	} {
		s := newStory()
		for i, key := range []string{k1, k2} {
			s.ask(s.order(key, "a"), int64(i), 1000, lost)
			s.ops[i].Phase = c.phase
			s.attempt(i).Cause = history.CauseTimeout
		}
		for _, r := range c.retries {
			s.ask(r.op, r.sent, r.done, r.answer)
			s.attempt(len(s.events) - 1).Settle = true
		}
		in := s.input("recovers")
		in.Limits.Recovery, in.Contract.RecoveryStated = 10*time.Second, true
		ExpectOverload(&in, []Ramp{{Phase: "ramp"}})
		f := findingOf(Judge(in), "recovers")
		if f.Status != c.want || strings.Contains(f.Why, whyBacklog) != (c.want == result.Inconclusive) {
			t.Errorf("%s: %s (%s), want %s", c.name, f.Status, f.Why, c.want)
		}
	}
}
