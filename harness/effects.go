package harness

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/contract"
	"github.com/idemstorm/idemstorm/harness/evidence"
	"github.com/idemstorm/idemstorm/harness/fault"
	"github.com/idemstorm/idemstorm/harness/history"
	"github.com/idemstorm/idemstorm/harness/target"
)

// promptly is the longest time from an answer to its effect that needs no line in the target file. Some services commit a moment after they answer.
const promptly = 250 * time.Millisecond

// redelivered is how long a job may take to come again whose worker was killed, unless the target file says it. Many queues look for such jobs every half minute,
// and wait another half for the worker.
const redelivered = 70 * time.Second

// effectsAtMost bounds the wait for a queue that is still being worked off.
const effectsAtMost = 5 * time.Minute

// awaitEffects waits for the effects that come after their answers, as those of a queue do. It returns when no new one has come for the time that the
// target file states: by then each request has its effect, and a second one would be there, too. Under load a queue may take longer than for a single
// request, so every new effect begins the time anew. After a fault, the workers also get the time that keys have to recover.
func (r *run) awaitEffects(ctx context.Context) error {
	within := r.Target.Effects()
	if r.late {
		within = max(within, promptly)
	}
	again := r.hasWorkerKill() // jobs come again that may have had their effect
	if within == 0 && !again {
		return nil
	}
	r.Progress.Phase("wait for effects", 0)
	defer r.Progress.Done()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), effectsAtMost)
	defer cancel()
	owners := r.rowOwners()
	missing, err := r.ackedKeys()
	if err != nil {
		return err
	}
	longest := within
	if len(r.Scenario.Faults) > 0 {
		longest += r.contract.Recovery
	}
	queue := len(r.bed.Companions) > 0 || r.Target.Effects() > 0
	if queue && !r.contract.RecoveryStated && (again || slices.ContainsFunc(r.Scenario.Faults, func(f fault.Spec) bool { return f.Kind == "replica-kill" })) {
		longest = max(longest, redelivered)
	}

	tick := time.NewTicker(sampleEvery)
	defer tick.Stop()
	for count, last := 0, time.Now(); ; {
		keys, err := r.readEffects(ctx, owners)
		if err == nil && len(keys) != count { // an error that lasts is reported when the evidence is collected
			count, last = len(keys), time.Now()
		}
		for _, key := range keys {
			delete(missing, key)
		}
		if idle := time.Since(last); idle >= longest || idle >= within && len(missing) == 0 && !again {
			return nil
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			r.facts.Doubts = append(r.facts.Doubts, fmt.Sprintf("new executions still appeared %v after the last request, so they could not be counted", effectsAtMost))
			return nil
		}
	}
}

// hasWorkerKill reports whether a fault of the scenario kills companions.
func (r *run) hasWorkerKill() bool {
	return slices.ContainsFunc(r.Scenario.Faults, func(f fault.Spec) bool { return f.Target() == fault.Workers })
}

// pause waits for a time, or until ctx ends.
func pause(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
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
		if a := e.Attempt; a != nil && contract.Success(a.Status) && keys[a.Op] != "" {
			out[keys[a.Op]] = true
		}
	}
	return out, nil
}

// readEffects lists the key of each execution that the sources show.
func (r *run) readEffects(ctx context.Context, owners owners) (keys []string, err error) {
	if r.Target.Evidence.By == target.ByOperation {
		set, err := evidence.Read(ctx, r.bed.EvidenceDSN(), evidence.Queries{Orders: r.Target.Evidence.Executions})
		for _, o := range set.Orders {
			keys = append(keys, o.Key)
		}
		return keys, err
	}
	for _, name := range r.Target.Evidence.Sources() {
		list, err := r.readSource(ctx, name, owners)
		if err != nil {
			return nil, err
		}
		for _, e := range owners.findOwners(list, r.scope, r.rowsIn(name)) {
			keys = append(keys, e.key)
		}
	}
	return keys, nil
}

// checkLateness says which line the target file needs for executions that appeared late after the answer; "" if it needs none.
func checkLateness(t target.Target, late time.Duration) string {
	if late <= max(promptly, t.Effects()) {
		return ""
	}
	has := "missing"
	if t.Effects() > 0 {
		has = t.EffectsWithin + " is too short"
	}
	enough := 5 * time.Minute
	for _, d := range []time.Duration{500 * time.Millisecond, time.Second, 2 * time.Second, 5 * time.Second, 10 * time.Second, 30 * time.Second, time.Minute} {
		if d >= 3*late {
			enough = d
			break
		}
	}
	return fmt.Sprintf("effects_within: %s; the execution appeared %v after the answer, as with a queue; add this line to the target file: effects_within: %v",
		has, late.Round(time.Millisecond), enough)
}
