package measure

import (
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
)

// SharedCalls lists the calls that different operations have made under one key of the provider. It lists none if a
// call may belong to an earlier operation, or if operations rightly have the same ids.
func SharedCalls(r operation.Runner, since time.Time) (calls []evidence.Call) {
	if r.Traits().AwaitsEffects || len(r.Testbed().Companions) > 0 || !r.Traits().Accumulates {
		return nil
	}
	for _, call := range r.Testbed().Ledger.Shared(since) {
		calls = append(calls, evidence.Call{Kind: call.Kind, Key: call.Name})
	}
	return calls
}
