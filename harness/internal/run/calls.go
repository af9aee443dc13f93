package run

import (
	"context"
	"strconv"
	"time"

	"github.com/idemstorm/idemstorm/harness/evidence"
	"github.com/idemstorm/idemstorm/harness/history"
	"github.com/idemstorm/idemstorm/harness/internal/service"
)

// callsWithin bounds the wait for the answers of other services.
const callsWithin = 10 * time.Second

// readCalls lists the calls of the run that one key may make only once, with the requests that made them.
func (r *run) readCalls(ctx context.Context) (calls []evidence.Call, err error) {
	if len(r.Target.CountedCalls()) == 0 {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, callsWithin)
	defer cancel()
	if err := r.bed.Ledger.Settle(ctx); err != nil {
		r.facts.Doubts = append(r.facts.Doubts, err.Error())
	}
	made := r.bed.Ledger.CallsSince(r.facts.Started)
	r.facts.Doubts = append(r.facts.Doubts, service.UnclearCalls(r.bed.Ledger.Unclear())...)
	named := map[string][]evidence.Execution{} // by kind: a request may make one call of each
	for _, m := range made {
		if m.Name != "" {
			named[m.Kind] = append(named[m.Kind], evidence.Execution{ID: strconv.Itoa(len(calls)), Name: m.Name})
		} else if r.client.Late || r.Target.Effects() > 0 { // it may belong to a request from before the run
			continue
		}
		calls = append(calls, evidence.Call{ID: strconv.Itoa(len(calls) + 1), Kind: m.Kind, At: m.At.UTC().Format(time.RFC3339Nano)})
	}
	for _, list := range named {
		for _, e := range r.rowOwners().FindOwners(list, r.client.Scope, service.OneRow) {
			i, _ := strconv.Atoi(e.ID)
			c := &calls[i]
			c.User, c.Endpoint, c.Key, c.Operation = e.User, history.Scope(r.client.Scope(e.Route), e.Variation), e.Key, e.Op
		}
	}
	return calls, nil
}
