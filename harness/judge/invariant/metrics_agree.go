package invariant

import (
	"fmt"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
)

var metricsAgree = Invariant{
	ID:      "metrics-agree",
	Meaning: "The server's counters match the requests",
	Unit:    "counters",
	Needs:   []EvidenceKind{NeedCounters},
	Whole:   true,
	judge: func(ix *index, res *checked) {
		res.skipped = "the metrics have none of the contract's counters"
		has := map[string]bool{} // a counter that was never raised has no line of its endpoint
		for line := range ix.set.Counters {
			if name, _, labelled := strings.Cut(line, "{"); labelled {
				has[name] = true
			}
		}
		for i := range ix.contract.Routes {
			r := &ix.contract.Routes[i]
			if r.Tier == contract.TierNone || !r.Replays { // a re-execution may count as miss or as hit
				continue
			}
			want := ix.expectedCounts(r)
			for n, c := range counters {
				if !has[c.name] && (want[n].least == 0 || len(ix.set.Counters) == 0) {
					continue
				}
				res.countChecked()
				seen := ix.set.Counters[evidence.CounterName(c.name, r.Scope())]
				if seen >= float64(want[n].least) && seen <= float64(want[n].most) {
					continue
				}
				expected := number(want[n].least)
				if want[n].most > want[n].least {
					expected = fmt.Sprintf("%d to %d", want[n].least, want[n].most)
				}
				res.addViolation(violation{
					Endpoint: r.Scope(),
					Sentence: fmt.Sprintf("%s of %s is %g; by the answers it must be %s.", c.name, r.Scope(), seen, expected),
					Expected: expected,
					Seen:     fmt.Sprintf("%g", seen),
				})
			}
		}
	},
}

// countInterval are the least and the most that a counter may say.
type countInterval struct{ least, most int }

// counters are those of the contract (section 7), with the answers that raise them.
var counters = []struct {
	name   string
	counts func(*attempt) bool
}{
	{"idempotency_miss_total", answered(contract.AnswerFresh)},
	{"idempotency_hit_total", (*attempt).recordSeen},
	{"idempotency_replay_total", answered(contract.AnswerReplay)},
	{"idempotency_mismatch_total", answered(contract.AnswerMismatch)},
	{"idempotency_in_flight_total", answered(contract.AnswerInFlight)},
	{"idempotency_stale_total", answered(contract.AnswerStale)},
	{"idempotency_store_unavailable_total", answered(contract.AnswerStoreDown)},
}

func answered(answer contract.Answer) func(*attempt) bool {
	return func(a *attempt) bool { return a.answer() == answer }
}

// expectedCounts derives each counter of a route from the answers. An answer that names its cause is certain. An attempt that was lost or failed may have
// been counted as anything, and one that the handler refused as a miss: the refusal follows a claim.
func (ix *index) expectedCounts(r *contract.Route) []countInterval {
	list := make([]countInterval, len(counters))
	for _, sc := range ix.scopes {
		if sc.route != r || sc.key == "" || sc.user <= 0 {
			continue
		}
		certain := !sc.off && !sc.failedOpen()
		for i := range sc.attempts() {
			a := &sc.attempts()[i]
			for n, c := range counters {
				counted := c.counts(a)
				if counted && certain {
					list[n].least++
				}
				if counted || !certain || a.open() || a.answer() == contract.AnswerRejected && c.name == "idempotency_miss_total" {
					list[n].most++
				}
			}
		}
	}
	return list
}
