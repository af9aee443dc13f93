package run

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/target"
)

// A service may have columns of its own that are called execution and leg. They must not make two executions into one.
func TestTwoRowsOfAKeyAreTwoExecutionsWhateverTheirColumnsSay(t *testing.T) {
	described := contract.Spec{Routes: []contract.Route{{
		ID: contract.ServiceRoute, Method: "POST", Pattern: "/orders", Tier: contract.TierClosed, Replays: true, Evidence: contract.Evidence{Orders: 1},
	}}}
	r := &run{contract: described.Contract()}
	r.Target = target.Target{Evidence: target.Evidence{Executions: "SELECT * FROM orders"}}
	r.client = &service.Client{Target: r.Target, Contract: r.contract}
	found := map[string][]evidence.Execution{target.SourceSQL: {
		{ID: "1", Name: "k", Columns: map[string]string{"execution": "online", "leg": "1"}},
		{ID: "2", Name: "k", Columns: map[string]string{"execution": "online", "leg": "2"}},
	}}
	in := invariant.Input{Contract: r.contract, Limits: invariant.Limits{CrossKeys: -1}}
	if err := r.addExecutions(&in.Evidence, found, service.Owners{"k": {{Key: "k", User: 1, Route: contract.ServiceRoute}}}); err != nil {
		t.Fatal(err)
	}
	in.Operations = func(yield func(history.Operation, error) bool) {
		yield(history.Operation{ID: 1, Route: contract.ServiceRoute, User: 1, Method: "POST", Path: "/orders", Keys: []string{"k"}, Key: "k", Request: "r"}, nil)
	}
	in.Events = func(yield func(history.Event, error) bool) {
		yield(history.Event{Attempt: &history.Attempt{Op: 1, N: 1, SentNS: 1, DoneNS: 2, Outcome: history.Returned, Status: 201}}, nil)
	}
	for _, f := range invariant.Judge(in).Findings {
		if f.Invariant == "at-most-once" && f.Status != result.Violated {
			t.Errorf("at-most-once is %v, over the rows %+v", f.Status, in.Evidence.Orders)
		}
	}
}

func TestAuditRowsThatCannotNameTheirExecutionBelongToThatOfTheirKey(t *testing.T) {
	for _, column := range []string{"", "online"} {
		set := evidence.Set{
			Orders: []evidence.Order{{ID: "7", Execution: "7", User: 1, Key: "k"}},
			Audits: []evidence.Audit{{ID: "1", Execution: column, User: 1, Key: "k"}, {ID: "2", Execution: column, User: 1, Key: "k"}},
		}
		nameExecutions(&set)
		if first, second := set.Audits[0].Execution, set.Audits[1].Execution; first != "7" || second == "7" {
			t.Errorf("%q: the audit rows belong to %q and %q", column, first, second)
		}
	}
}

// Rows and charges are two effects, and each has its own limit of one. That they differ in number is no contradiction.
func TestOneOrderWithTwoChargesIsPaidTwice(t *testing.T) {
	described := contract.Spec{Routes: []contract.Route{{
		ID: contract.ServiceRoute, Method: "POST", Pattern: "/orders", Tier: contract.TierClosed, Replays: true, Evidence: contract.Evidence{Orders: 1, Charge: true},
	}}}
	r := &run{contract: described.Contract()}
	r.Target = target.Target{Evidence: target.Evidence{Executions: "SELECT * FROM orders", Provider: target.Provider{Env: "PAYMENT_URL"}}}
	r.client = &service.Client{Target: r.Target, Contract: r.contract}
	in := invariant.Input{Contract: r.contract, Limits: invariant.Limits{CrossKeys: -1}}
	found := map[string][]evidence.Execution{
		target.SourceSQL: {{ID: "1", Name: "k"}}, target.SourceProvider: {{ID: "ch_1", Name: "k"}, {ID: "ch_2", Name: "k"}},
	}
	if err := r.addExecutions(&in.Evidence, found, service.Owners{"k": {{Key: "k", User: 1, Route: contract.ServiceRoute}}}); err != nil {
		t.Fatal(err)
	}
	in.Operations = func(yield func(history.Operation, error) bool) {
		yield(history.Operation{ID: 1, Route: contract.ServiceRoute, User: 1, Method: "POST", Path: "/orders", Keys: []string{"k"}, Key: "k", Request: "r"}, nil)
	}
	in.Events = func(yield func(history.Event, error) bool) {
		yield(history.Event{Attempt: &history.Attempt{Op: 1, N: 1, SentNS: 1, DoneNS: 2, Outcome: history.Returned, Status: 201}}, nil)
	}
	for _, f := range invariant.Judge(in).Findings {
		want := map[string]result.Status{"at-most-once": result.Violated, "acked-durable": result.Violated}[f.Invariant]
		if f.Status == result.Inconclusive || want != result.NotJudged && f.Status != want {
			t.Errorf("%s is %v: %s", f.Invariant, f.Status, f.Why)
		}
	}
}
