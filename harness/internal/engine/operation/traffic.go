package operation

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/base/linger"
	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/tracker"
)

// Traffic describes the load of a scenario.
type Traffic struct {
	Faults        bool
	KilledServers bool
	KilledWorkers bool
	HasEvidence   bool // Effects lists the keys

	// Acked lists the keys that were answered with success, and must have an effect. That may take long.
	Acked func() (map[string]bool, error)
	// Effects returns the key of each execution in the evidence, and the number of counted calls.
	Effects func(context.Context) (keys []string, calls int, err error)
	// EndLeases lets the leases of open jobs pass, and reports whether there were any.
	EndLeases func(ctx context.Context, acked int) (bool, error)
	// Waits is called when a wait begins that people should see, and its result when that ends.
	Waits func() (done func())
}

// redelivered is how long a job may take to come again whose worker was killed, unless the target file says it. Many
// queues look for such jobs every half minute, and wait another half for the worker.
const redelivered = 70 * time.Second

// awaitTraffic returns when no new effect has come for the lag of the service: by then each request has its effect,
// and a second one would be there too. Work that is missing also gets the time that keys have to recover.
func (r *Runner) awaitTraffic(ctx context.Context, t *Traffic) (unfinished, err error) {
	ctx, end := linger.Past(ctx)
	defer end()
	unfinished = r.awaitConsumers(ctx, t)
	within := r.silence(Load)
	onlyMessages := r.bed.FeedsItself() && !r.AwaitsEffects()
	onlyCalls := within == 0 && service.CalledCompanions(r.bed) == len(r.bed.Target.Companions) // no work has followed an answer
	hasWorker := !onlyCalls && !onlyMessages
	again := t.KilledWorkers && hasWorker // jobs come again that may have had their effect
	if within == 0 && !hasWorker && (t.Faults || !r.observer.Active()) {
		return unfinished, nil
	}
	acked, err := t.Acked()
	if err != nil {
		return unfinished, err
	}
	if within == 0 && !again {
		// A worker that was prompt for single requests may fall behind under load, and so may one inside the server.
		if !hasWorker && !r.lacksEffects(ctx, len(acked)) {
			return unfinished, nil
		}
		within = service.Promptly
	}
	defer t.Waits()()
	ended := r.awaitEffects(ctx, t, maps.Clone(acked), within, again)
	if ctx.Err() == nil {
		hadLeases, err := t.EndLeases(ctx, len(acked))
		if err != nil {
			return unfinished, err
		}
		ended = (!hadLeases || r.awaitEffects(ctx, t, acked, within, false)) && ended
	}
	switch {
	case ended:
		return unfinished, nil
	case linger.IsDiscarded(ctx):
		return unfinished, linger.ErrDiscarded
	}
	restless := UnfinishedError(fmt.Sprintf("new executions still appeared %v after the last %s, so they could not be counted",
		effectsAtMost, r.bed.Target.Words().Request))
	return errors.Join(unfinished, restless), linger.Overdue(ctx)
}

// awaitConsumers waits until the service has settled the messages that it has queued for itself.
func (r *Runner) awaitConsumers(ctx context.Context, t *Traffic) (unfinished error) {
	if t.Faults {
		r.bed.Attached().Jobs.ExpectFaults()
		if r.bed.Backlog(ctx) > 0 {
			r.bed.Redeliver(ctx)
		}
	}
	if left := r.bed.AwaitConsumers(ctx); left > 0 {
		return UnfinishedError(fmt.Sprintf("the service has not finished %d of the messages or jobs that it has queued for itself", left))
	}
	return nil
}

// awaitEffects waits for the work of some keys, and reports whether the effects have stopped coming. again says that
// jobs may come a second time.
func (r *Runner) awaitEffects(ctx context.Context, t *Traffic, missing map[string]bool, within time.Duration, again bool) bool {
	acked := len(missing)
	if !t.HasEvidence {
		clear(missing)
	}
	longest := within
	// With a library, awaitConsumers has seen the last job end.
	queue := len(r.bed.Companions) > 0 && r.bed.Attached().Jobs.Names() == "" || r.AwaitsEffects()
	if queue || t.Faults {
		longest += r.Recovery()
	}
	if queue && !r.Contract.RecoveryStated && (again || t.KilledServers) {
		longest = max(longest, redelivered)
	}
	count, last, changed := 0, time.Now(), time.Now()
	isPending := func() bool {
		if r.observer.Active() && r.observer.Busy(ctx) {
			changed = time.Now()
		}
		keys, calls, err := t.Effects(ctx)
		if effects := len(keys) + calls; err == nil && effects != count { // an error that lasts is reported with the evidence
			count, last = effects, time.Now()
		}
		for _, key := range keys {
			delete(missing, key)
		}
		idle := time.Since(last)
		complete := func() bool { return idle >= within && len(missing) == 0 && !again && !r.lacksEffects(ctx, acked) }
		return time.Since(changed) < within || idle < longest && !complete()
	}
	// A batch may commit between a look and the question whether one is open, so another look follows that question.
	goesOn := func() bool { return isPending() || queue && (r.hasOpenBatch(ctx, within) || isPending()) }
	seen, _ := tracker.End{Missing: goesOn, Within: effectsAtMost}.Await(ctx) // the caller asks ctx
	return !seen.Missing
}

// hasOpenBatch reports whether a job works off its backlog in one transaction, which shows no effect until it commits.
func (r *Runner) hasOpenBatch(ctx context.Context, within time.Duration) bool {
	database := r.bed.Inspector()
	if database == nil {
		return false
	}
	open, err := database.HasOpenBatch(ctx, within)
	return open || err != nil && ctx.Err() != nil // other errors are reported when the evidence is collected
}

// lacksEffects reports whether the captured changes are fewer than those of a number of executions.
func (r *Runner) lacksEffects(ctx context.Context, executions int) bool {
	return len(r.bed.Target.AllEndpoints()) == 1 && r.observer.Lacks(ctx, executions) // only the main endpoint has controls
}
