package run

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/base/linger"
	"github.com/idemstorm/idemstorm/harness/internal/engine/observe"
	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/internal/facts/history"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/fault"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/tracker"
)

// redelivered is how long a job may take to come again whose worker was killed, unless the target file says it. Many queues look for such jobs every half minute,
// and wait another half for the worker.
const redelivered = 70 * time.Second

// effectsAtMost bounds the wait for a queue that is still being worked off.
const effectsAtMost = 5 * time.Minute

// checkRestarts fails if an interruption has left no time to start a process again. Its work would be missing.
func (r *run) checkRestarts(ctx context.Context) error {
	if slices.ContainsFunc(slices.Concat(r.bed.Replicas, r.bed.Companions), func(p *target.Replica) bool { return !p.Running() }) {
		return linger.Overdue(ctx)
	}
	return nil
}

// lag is how long after its answer a request may still change something.
func (r *run) lag() time.Duration { return observe.Lag(r.Target, r.observer, r.client.Late) }

// defersWork reports whether the service may do work after its answers.
func (r *run) defersWork() bool {
	return r.lag() > 0 || len(r.bed.Companions) > 0 || len(r.bed.OwnQueues()) > 0 || r.bed.FeedsItself()
}

// awaitEffects waits for the effects that come after their answers, as those of a queue do. It returns when no new one has come for the time that the
// target file states: by then each request has its effect, and a second one would be there, too. Under load a queue may take longer than for a single
// request, so every new effect begins the time anew. Work that is missing also gets the time that keys have to recover.
func (r *run) awaitEffects(ctx context.Context) error {
	r.awaitConsumers(ctx)
	within := r.lag()
	onlyMessages := r.bed.FeedsItself() && r.Target.Effects() == 0
	onlyCalls := within == 0 && service.CalledCompanions(r.bed) == len(r.Target.Companions) // no work has followed an answer
	again := r.hasWorkerKill() && !onlyMessages && !onlyCalls                               // jobs come again that may have had their effect
	hasWorker := !onlyCalls && !onlyMessages
	if within == 0 && !again && !hasWorker && (len(r.Scenario.Faults) > 0 || !r.observer.Active()) {
		return nil // without reading the history, which may be long
	}
	ctx, end := linger.Past(ctx)
	defer end()
	acked, err := r.ackedKeys()
	if err != nil {
		return err
	}
	if within == 0 && !again {
		// A worker that was prompt for single requests may fall behind under load, and so may one inside the server.
		if !hasWorker && !r.lacksEffects(ctx, len(acked)) {
			return nil
		}
		within = service.Promptly
	}
	r.Progress.Phase("wait for effects", 0)
	defer r.Progress.Done()
	if err := r.awaitWork(ctx, maps.Clone(acked), within, again); err != nil || ctx.Err() != nil {
		return err
	}
	if ended, err := r.endLeases(ctx, len(acked)); err != nil || !ended {
		return err
	}
	return r.awaitWork(ctx, acked, within, false)
}

// awaitWork is one wait of awaitEffects for the work of some keys. again says that jobs may come a second time.
func (r *run) awaitWork(ctx context.Context, missing map[string]bool, within time.Duration, again bool) error {
	owners, acked := r.rowOwners(), len(missing)
	if len(r.client.Sources()) == 0 {
		clear(missing)
	}
	longest := within
	// With a library, awaitConsumers has seen the last job end.
	queue := len(r.bed.Companions) > 0 && r.bed.Attached().Jobs.Names() == "" || r.Target.Effects() > 0
	if queue || len(r.Scenario.Faults) > 0 {
		longest += r.contract.Recovery
	}
	if queue && !r.contract.RecoveryStated && (again || slices.ContainsFunc(r.Scenario.Faults, func(f fault.Spec) bool { return f.Kind == "replica-kill" })) {
		longest = max(longest, redelivered)
	}

	count, last, changed := 0, time.Now(), time.Now()
	goesOn := func() bool {
		if r.observer.Active() && r.observer.Busy(ctx) {
			changed = time.Now()
		}
		keys, err := r.readEffects(ctx, owners)
		if effects := len(keys) + r.callsSoFar(); err == nil && effects != count { // an error that lasts is reported when the evidence is collected
			count, last = effects, time.Now()
		}
		for _, key := range keys {
			delete(missing, key)
		}
		idle := time.Since(last)
		complete := func() bool { return idle >= within && len(missing) == 0 && !again && !r.lacksEffects(ctx, acked) }
		return time.Since(changed) < within || idle < longest && !complete() || queue && r.hasOpenBatch(ctx, within)
	}
	if seen, _ := (tracker.End{Missing: goesOn, Within: effectsAtMost}).Await(ctx); !seen.Missing {
		return nil
	}
	if linger.IsDiscarded(ctx) {
		return linger.ErrDiscarded
	}
	if err := linger.Overdue(ctx); err != nil {
		return err
	}
	r.facts.Doubts = append(r.facts.Doubts, fmt.Sprintf("new executions still appeared %v after the last %s, so they could not be counted",
		effectsAtMost, r.Target.Words().Request))
	return nil
}

// awaitConsumers waits until the service has settled the messages that it has queued for itself.
func (r *run) awaitConsumers(ctx context.Context) {
	ctx, end := linger.Past(ctx)
	defer end()
	if len(r.Scenario.Faults) > 0 {
		if r.bed.Attached().Jobs.ExpectFaults(); r.bed.Backlog(ctx) > 0 {
			r.bed.Redeliver(ctx)
		}
	}
	if left := r.bed.AwaitConsumers(ctx); left > 0 {
		r.facts.Doubts = append(r.facts.Doubts, fmt.Sprintf("the service has not finished %d of the messages or jobs that it has queued for itself", left))
	}
}

// hasOpenBatch reports whether a job works off its backlog in one transaction, which shows no effect until it commits.
func (r *run) hasOpenBatch(ctx context.Context, within time.Duration) bool {
	database := r.bed.Inspector()
	if database == nil {
		return false
	}
	open, err := database.HasOpenBatch(ctx, within)
	return open || err != nil && ctx.Err() != nil // other errors are reported when the evidence is collected
}

// lacksEffects reports whether the captured changes are fewer than those of a number of executions.
func (r *run) lacksEffects(ctx context.Context, executions int) bool {
	return len(r.Target.AllEndpoints()) == 1 && r.observer.Lacks(ctx, executions) // only the main endpoint has controls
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
	keys, out := map[int64]string{}, map[string]bool{}
	for o := range r.plan.Operations() {
		if route, _ := r.contract.Route(o.Route); o.Key != "" && (route.Evidence.Orders > 0 || route.Evidence.Charge) {
			keys[o.ID] = o.Key
		}
	}
	for e, err := range history.Scan(filepath.Join(r.Dir, FileHistory)) {
		if err != nil {
			return nil, err
		}
		if a := e.Attempt; a != nil && keys[a.Op] != "" && r.succeeded(a) {
			out[keys[a.Op]] = true
		}
	}
	return out, nil
}

// readEffects lists the key of each execution that the sources show.
func (r *run) readEffects(ctx context.Context, owners service.Owners) (keys []string, err error) {
	if r.Target.Evidence.By == target.ByOperation {
		set, err := evidence.Read(ctx, r.bed.EvidenceDSN(), evidence.Queries{Orders: r.Target.Evidence.Executions})
		for _, o := range set.Orders {
			keys = append(keys, o.Key)
		}
		return keys, err
	}
	for _, name := range r.client.Sources() {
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
