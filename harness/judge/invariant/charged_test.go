package invariant

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
)

// No transaction holds a charge and its order together. A request that failed after its charge is refused by right where a failed key stays failed.
func TestARefusalAfterAFailureThatHadChargedIsLegal(t *testing.T) {
	profile, _ := contract.FindProfile("adr0138")
	described := contract.Spec{
		Profile: &profile, Exact: true,
		Routes: []contract.Route{{ID: "checkout", Method: "POST", Pattern: "/checkout", Tier: contract.TierClosed, Replays: true, Evidence: contract.Evidence{Charge: true}}},
	}
	for _, c := range []struct {
		name  string
		first int
		want  result.Status
	}{
		{"the first request failed", 503, result.Held},
		{"the first request succeeded", 201, result.Violated},
	} {
		var operations []history.Operation
		var events []history.Event
		for i, status := range []int{c.first, 409} {
			id := int64(i + 1)
			attempt := history.Attempt{Op: id, N: 1, SentNS: 100 * id, DoneNS: 100*id + 10, Outcome: history.Returned, Status: status}
			if status == 409 {
				attempt.Body = []byte(`{"error":"idempotency_previous_failed"}`)
			}
			operations = append(operations, history.Operation{ID: id, Route: "checkout", User: 1, Method: "POST", Path: "/checkout", Keys: []string{"k"}, Key: "k", Request: "r"})
			events = append(events, history.Event{Attempt: &attempt})
		}
		in := Input{Contract: described.Contract(), Limits: Limits{CrossKeys: -1}, Operations: sequence(operations, nil), Events: sequence(events, nil)}
		in.Evidence.Charges = []evidence.Charge{{ID: "1", Key: "k", User: 1, Operation: 1}}
		for _, f := range Judge(in).Findings {
			if f.Invariant == "executed-not-refused" && f.Status != c.want && !(c.want == result.Held && f.Status == result.NotJudged) {
				t.Errorf("%s: %v, want %v: %+v", c.name, f.Status, c.want, f.Violations)
			}
		}
	}
}
