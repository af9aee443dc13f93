package run

import (
	"context"
	"strconv"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// callsWithin bounds the wait for the answers of other services.
const callsWithin = 10 * time.Second

// watchCalls waits for the calls of the requests before the traffic. Each later call belongs to the run, also if it shows no key.
func (r *run) watchCalls(ctx context.Context) {
	if len(r.Target.CountedCalls()) == 0 {
		return
	}
	_ = r.ops.Await(ctx, wait.CallsSettled()) // the traffic reports an interruption
	r.bed.Ledger.Identify(r.rowOwners().Identify())
}

// callsSoFar grows while the calls of the run still come. It stops at twice as many of a kind as there are requests,
// so that nobody waits for a service that repeats a call for ever.
func (r *run) callsSoFar() (n int) {
	made := map[string]int{}
	for _, c := range r.bed.Ledger.CallsSince(r.facts.Started) {
		if made[c.Kind]++; made[c.Kind] <= 2*len(r.rowOwners()) {
			n++
		}
	}
	return n
}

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
	named := map[string][]evidence.Execution{} // by kind: a request may make one call of each
	for _, m := range made {
		if operation.MayRepeat(r.ops, m.Kind) {
			continue
		}
		if m.Name != "" {
			named[m.Kind] = append(named[m.Kind], evidence.Execution{ID: strconv.Itoa(len(calls)), Name: m.Name})
		}
		calls = append(calls, evidence.Call{ID: strconv.Itoa(len(calls) + 1), Kind: m.Kind, At: m.At.UTC().Format(time.RFC3339Nano), Repeats: m.Repeats})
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
