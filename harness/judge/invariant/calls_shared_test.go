package invariant

import (
	"fmt"
	"slices"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/decide"
)

func TestUsersWhoShareAKeyEachNeedTheirCall(t *testing.T) {
	route := contract.Route{ID: "orders", Method: "POST", Pattern: "/orders", Tier: contract.TierClosed, Evidence: contract.Evidence{Orders: 1}}
	for _, c := range []struct {
		name     string
		keys     []string // that the calls show
		repeats  int
		provider bool
		want     result.Status
	}{
		{"each user's call is carried out", []string{"shared", "shared", "a", "b"}, 1, false, result.Held},
		{"one call for two users", []string{"shared", "a", "b"}, 1, false, result.Violated},
		{"one charge for two users", []string{"shared", "a", "b"}, 0, true, result.Violated},
		{"the second user never causes a call", []string{"shared", "a"}, 1, false, result.Held},
		{"calls without a key, one for each execution", []string{"", "", "", ""}, 1, false, result.Held},
		{"calls without a key, one taken for another", []string{"", "", ""}, 1, false, result.Violated},
		{"calls without a key, one never made", []string{"", "", ""}, 0, false, result.Held},
	} {
		in := Input{Contract: contract.Spec{Routes: []contract.Route{route}}.Contract(), Limits: Limits{CrossKeys: -1}}
		var operations []history.Operation
		var events []history.Event
		for i, key := range []string{"shared", "shared", "a", "b"} {
			id, user := int64(i+1), int64(i%2+1)
			operations = append(operations, history.Operation{ID: id, Route: route.ID, User: user, Keys: []string{key}, Key: key})
			events = append(events, history.Event{Attempt: &history.Attempt{
				Op: id, N: 1, SentNS: 100 * id, DoneNS: 100*id + 10, Outcome: history.Returned, Status: 201,
			}})
			in.Evidence.Orders = append(in.Evidence.Orders, evidence.Order{
				ID: fmt.Sprint(id), Execution: fmt.Sprint(id), User: user, Endpoint: route.Scope(), Key: key,
			})
		}
		for _, key := range c.keys {
			if c.provider {
				in.Evidence.Charges = append(in.Evidence.Charges, evidence.Charge{Key: key, User: 1})
			} else {
				in.Evidence.Calls = append(in.Evidence.Calls, evidence.Call{Kind: "POST /charges", Key: key, User: 1, Repeats: c.repeats})
			}
		}
		in.Operations, in.Events = sequence(operations, nil), sequence(events, nil)
		findings := Judge(in).Findings
		f := findings[slices.IndexFunc(findings, func(f verdict.Finding) bool { return f.Invariant == "acked-durable" })]
		if f.Status != c.want {
			t.Errorf("%s: %v, want %v: %+v", c.name, f.Status, c.want, f.Violations)
		}
	}
}

func TestADoubledCallIsAQuestionIfTheTestMayHaveChangedItsKey(t *testing.T) {
	call := evidence.Call{Kind: "POST /parcels", Key: k1, User: 4, Endpoint: "POST /api/trading/orders"}
	for name, c := range map[string]struct {
		calls      []evidence.Call
		executions int
		want       result.Status
	}{
		"one call":                   {[]evidence.Call{call}, 1, result.Held},
		"two calls":                  {[]evidence.Call{call, call}, 1, result.Inconclusive},
		"two calls that show no key": {[]evidence.Call{{Kind: call.Kind}, {Kind: call.Kind}}, 1, result.Inconclusive},
		"two orders":                 {[]evidence.Call{call, call}, 2, result.Violated},
	} {
		s := newStory()
		op := s.order(k1, "a")
		s.ask(op, 0, 20, contract.AnswerFresh)
		for range c.executions {
			s.execute(op)
		}
		in := s.input("at-most-once")
		in.Evidence.Calls = c.calls
		if f := findingOf(Judge(in), "at-most-once"); (f.Status == result.Violated) != (len(c.calls) > 1) {
			t.Errorf("%s, without a lease: %v", name, f.Status)
		}
		in.Effects.MayRekey = true
		v := Judge(in)
		if f := findingOf(v, "at-most-once"); f.Status != c.want || slices.ContainsFunc(v.Questions, decide.Rekeyed.Same) != (c.want == result.Inconclusive) {
			t.Errorf("%s: %v, want %v; questions %v", name, f.Status, c.want, v.Questions)
		}
	}
}
