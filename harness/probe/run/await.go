package run

import (
	"context"
	"fmt"
	"math/big"
	"path/filepath"
	"slices"

	"github.com/idemstorm/idemstorm/harness/base/linger"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
)

// checkRestarts fails if an interruption has left no time to start a process again. Its work would be missing.
func (r *run) checkRestarts(ctx context.Context) error {
	if slices.ContainsFunc(slices.Concat(r.bed.Replicas, r.bed.Companions), func(p *target.Replica) bool { return !p.Running() }) {
		return linger.Overdue(ctx)
	}
	return nil
}

// awaitEffects ends the traffic. Work that is unfinished keeps the run from passing.
func (r *run) awaitEffects(ctx context.Context) (err error) {
	r.ended, err = r.ops.End(ctx, operation.Load, operation.Sent{Traffic: &wait.Traffic{
		Faults:        len(r.Scenario.Faults) > 0,
		KilledServers: slices.ContainsFunc(r.Scenario.Faults, func(f fault.Spec) bool { return f.Kind == "replica-kill" }),
		KilledWorkers: r.hasWorkerKill(),
		HasEvidence:   len(r.client.Sources()) > 0,
		Acked:         r.ackedKeys,
		EndLeases:     r.endLeases,
		Effects: func(ctx context.Context) ([]string, int, error) {
			keys, err := r.readEffects(ctx)
			return keys, r.callsSoFar(), err
		},
		Waits: func() func() {
			r.Progress.Phase("wait for effects", 0)
			return r.Progress.Done
		},
	}})
	if err == nil && r.ended.Unfinished != nil {
		r.facts.Doubts = append(r.facts.Doubts, r.ended.Unfinished.Error())
	}
	return err
}

// allowForOpenJobs counts the operations of traffic with faults. A job whose row is still open may wait for a pause to
// end, so its work is only lost if the target file says how long that takes, or a queue shows that nothing is left.
func (r *run) allowForOpenJobs(traffic effect.Window) effect.Operations {
	if !r.mayWaitForLease(traffic) {
		return traffic.Operations
	}
	open := r.observer.Undone(traffic)
	if open > 0 {
		r.facts.Doubts = append(r.facts.Doubts, fmt.Sprintf("after the faults, the rows of %d job(s) stayed open. Their work is lost, or waits for "+
			"a lease or a pause to end. Shorten that time for tests, and write how long it takes: recovers_within: 10s", open))
	}
	return traffic.GivingUp(open)
}

// hasWorkerKill reports whether a fault of the scenario kills companions.
func (r *run) hasWorkerKill() bool {
	return slices.ContainsFunc(r.Scenario.Faults, func(f fault.Spec) bool { return f.Target() == fault.Workers })
}

// ackedKeys are the keys that were answered with success and must have an effect.
func (r *run) ackedKeys() (map[string]bool, error) {
	var succeeded big.Int // a bit for each operation
	for e, err := range history.Scan(filepath.Join(r.Dir, FileHistory)) {
		if err != nil {
			return nil, err
		}
		if a := e.Attempt; a != nil && succeeded.Bit(int(a.Op)) == 0 && r.succeeded(a) {
			succeeded.SetBit(&succeeded, int(a.Op), 1)
		}
	}
	out := map[string]bool{}
	for o := range r.plan.Operations() {
		if route, _ := r.contract.Route(o.Route); o.Key != "" && succeeded.Bit(int(o.ID)) == 1 && (route.Evidence.Orders > 0 || route.Evidence.Charge) {
			out[o.Key] = true
		}
	}
	return out, nil
}

// readEffects lists the key of each execution that the sources show.
func (r *run) readEffects(ctx context.Context) (keys []string, err error) {
	if r.Target.Evidence.By == target.ByOperation {
		set, err := evidence.Read(ctx, r.bed.EvidenceDSN(), evidence.Queries{Orders: r.Target.Evidence.Executions})
		for _, o := range set.Orders {
			keys = append(keys, o.Key)
		}
		return keys, err
	}
	for _, name := range r.client.Sources() {
		owners := r.rowOwners()
		list, err := r.client.ReadSource(ctx, name, owners)
		if err != nil {
			return nil, err
		}
		for _, e := range owners.FindOwners(list, r.client.Scope, r.client.RowsIn(name)) {
			keys = append(keys, e.Key)
		}
	}
	return keys, nil
}

// doubtsOfCompanions names those that are broken. A test asks once for all its stages.
func (r *run) doubtsOfCompanions() []string {
	if r.lender.Known.Check != nil {
		return nil
	}
	return verdict.Ask(combined.AskAboutBroken(target.BrokenCompanions(r.Target))...).Open
}
