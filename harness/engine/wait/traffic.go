package wait

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/linger"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/testbed/tracker"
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

// traffic waits for the work of a scenario.
type traffic struct{ *Work }

func (w traffic) Wait(ctx context.Context, _ Purpose, sent Sent) (Completion, error) {
	unfinished, err := w.awaitTraffic(ctx, sent.Traffic)
	return Completion{Unfinished: unfinished}, err
}

// awaitTraffic returns when no new effect has come for the lag of the service: by then each request has its effect,
// and a second one would be there too. Work that is missing also gets the time that keys have to recover.
func (w traffic) awaitTraffic(ctx context.Context, t *Traffic) (unfinished, err error) {
	ctx, end := linger.Past(ctx)
	defer end()
	unfinished = w.awaitConsumers(ctx, t)
	within := w.Profile().silence(Load)
	onlyMessages := w.Profile().FeedsItself && w.Profile().Effects == 0
	onlyCalls := within == 0 && w.service.CalledCompanions() == len(w.service.Target().Companions) // no work has followed an answer
	hasWorker := !onlyCalls && !onlyMessages
	again := t.KilledWorkers && hasWorker // jobs come again that may have had their effect
	if within == 0 && !hasWorker && (t.Faults || !w.window.Active()) {
		return unfinished, nil
	}
	acked, err := t.Acked()
	if err != nil {
		return unfinished, err
	}
	if within == 0 && !again {
		// A worker that was prompt for single requests may fall behind under load, and so may one inside the server.
		if !hasWorker && !w.lacksEffects(ctx, len(acked)) {
			return unfinished, nil
		}
		within = service.Promptly
	}
	defer t.Waits()()
	ended := w.awaitEffects(ctx, t, maps.Clone(acked), within, again)
	if ctx.Err() == nil {
		hadLeases, err := t.EndLeases(ctx, len(acked))
		if err != nil {
			return unfinished, err
		}
		ended = (!hadLeases || w.awaitEffects(ctx, t, acked, within, false)) && ended
	}
	switch {
	case ended:
		return unfinished, nil
	case linger.IsDiscarded(ctx):
		return unfinished, linger.ErrDiscarded
	}
	restless := UnfinishedError(fmt.Sprintf("new executions still appeared %v after the last %s, so they could not be counted",
		effectsAtMost, w.service.Target().Words().Request))
	return errors.Join(unfinished, restless), linger.Overdue(ctx)
}

// awaitConsumers waits until the service has settled the messages that it has queued for itself.
func (w traffic) awaitConsumers(ctx context.Context, t *Traffic) (unfinished error) {
	if t.Faults {
		w.service.Redeliver(ctx)
	}
	left := w.service.AwaitConsumers(ctx)
	if left > 0 {
		return UnfinishedError(fmt.Sprintf("the service has not finished %d of the messages or jobs that it has queued for itself", left))
	}
	return nil
}

// awaitEffects waits for the work of some keys, and reports whether the effects have stopped coming. again says that
// jobs may come a second time.
func (w traffic) awaitEffects(ctx context.Context, t *Traffic, missing map[string]bool, within time.Duration, again bool) bool {
	acked := len(missing)
	if !t.HasEvidence {
		clear(missing)
	}
	longest := within
	// With a library, awaitConsumers has seen the last job end.
	queue := w.Profile().Companions && !w.Profile().JobLibrary || w.Profile().Effects > 0
	if queue || t.Faults {
		longest += w.Recovery()
	}
	if queue && !w.Contract.RecoveryStated && (again || t.KilledServers) {
		longest = max(longest, redelivered)
	}
	count, last, changed := 0, time.Now(), time.Now()
	isPending := func() bool {
		if w.window.Active() && w.window.Busy(ctx) {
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
		complete := func() bool { return idle >= within && len(missing) == 0 && !again && !w.lacksEffects(ctx, acked) }
		return time.Since(changed) < within || idle < longest && !complete()
	}
	// A batch may commit between a look and the question whether one is open, so another look follows that question.
	goesOn := func() bool { return isPending() || queue && (w.service.HasOpenBatch(ctx, within) || isPending()) }
	seen, _ := tracker.End{Missing: goesOn, Within: effectsAtMost}.Await(ctx) // the caller asks ctx
	return !seen.Missing
}

// lacksEffects reports whether the captured changes are fewer than those of a number of executions.
func (w traffic) lacksEffects(ctx context.Context, executions int) bool {
	return len(w.service.Target().AllEndpoints()) == 1 && w.window.Lacks(ctx, executions) // only the main endpoint has controls
}
