package invariant

import (
	"iter"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
)

// whileHeld is a key whose first request was held until heldUntil, with requests that were sent meanwhile.
func whileHeld(t *testing.T, heldUntil int64, first heard, others ...heard) Input {
	in := situation(t, "ietf", 1, slices.Concat([]heard{first}, others)...)
	ops := in.Operations
	in.Operations = func(yield func(history.Operation, error) bool) {
		for o, err := range ops {
			if o.Once = false; !yield(o, err) {
				return
			}
		}
	}
	events := in.Events
	held := history.Event{Held: &history.Held{Op: 1, FromNS: 1, UntilNS: heldUntil * ms, After: "BEGIN", Before: "INSERT INTO payments"}}
	in.Events = iter.Seq2[history.Event, error](func(yield func(history.Event, error) bool) {
		if yield(held, nil) {
			events(yield)
		}
	})
	return in
}

func TestWhatADuplicateIsToldWhileTheFirstRequestIsHeldIsJudged(t *testing.T) {
	flight, other := contract.SameInFlight, contract.OtherInFlight
	first := func(s contract.Situation) heard { return during(probed(s, 201, created), 300) }
	for _, c := range []struct {
		name      string
		situation contract.Situation
		answer    heard
		want      result.Status
	}{
		{"in progress", flight, probed(flight, 409, ""), result.Held},
		{"refused for good", flight, probed(flight, 400, `{"error":"INSUFFICIENT_FUND"}`), result.Violated},
		{"answered after the hold", flight, during(probed(flight, 201, created), 301), result.NotJudged},
		{"refused for good after the hold", flight, during(probed(flight, 400, ""), 301), result.Violated},
		{"an error after the hold", flight, during(probed(flight, 500, ""), 301), result.Violated},
		{"unavailable after the hold", flight, during(probed(flight, 503, ""), 301), result.NotJudged},
		{"in progress after the hold", flight, during(probed(flight, 409, ""), 301), result.NotJudged},
		{"executed before the held request took the key", flight, probed(flight, 201, created), result.NotJudged},
		{"another request, in progress", other, ofOther(probed(other, 409, "")), result.Held},
		{"another request, a mismatch", other, ofOther(probed(other, 422, "")), result.Held},
		{"another request, refused as invalid", other, ofOther(probed(other, 400, "")), result.Violated},
	} {
		f := findingOf(Judge(whileHeld(t, 200, first(c.situation), c.answer)), c.situation.Invariant())
		if f.Status != c.want {
			t.Errorf("%s: %v %q, want %v", c.name, f.Status, f.Why, c.want)
		}
		if f.Status == result.Violated && !strings.Contains(f.Violations[0].Sentence, "Operation 1 was held before INSERT INTO payments.") {
			t.Errorf("%s: %s", c.name, f.Violations[0].Sentence)
		}
	}
}

func TestAStalledRequestHasNoEffectAfterAnotherHasTakenItsKeyOver(t *testing.T) {
	flight := contract.SameInFlight
	first, busy, taken := during(probed(flight, 201, created), 300), probed(flight, 409, ""), during(probed(flight, 201, created), 100)
	for _, c := range []struct {
		name string
		rows int
		want result.Status
		list []heard
	}{
		{"the retry alone", 1, result.Held, []heard{busy, taken}},
		{"both", 2, result.Violated, []heard{busy, taken}},
		{"nobody took over", 1, result.Inconclusive, []heard{busy, busy}},
		{"a replay of what the stalled request had done", 1, result.Inconclusive, []heard{taken}},
	} {
		in := whileHeld(t, 200, first, c.list...)
		in.Claimed = []string{zombieFenced.ID}
		in.Contract.StaleAfter = 100 * time.Millisecond
		delete(in.Contract.Unstated, zombieFenced.ID)
		in.Evidence.Orders = situation(t, "ietf", c.rows).Evidence.Orders
		if f := findingOf(Judge(in), zombieFenced.ID); f.Status != c.want {
			t.Errorf("%s: %v %q, want %v", c.name, f.Status, f.Why, c.want)
		}
	}
}
