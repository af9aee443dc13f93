package operation

import (
	"context"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/sandbox/shortcut"
	"github.com/idemstorm/idemstorm/harness/internal/target/renewal"
	"github.com/idemstorm/idemstorm/harness/internal/testbed"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/rewinder"
)

// This file gives each operation its data: they stay and it gets a new key, or they go back to a checkpoint.

// resetting is the state of a runner whose operations begin at a checkpoint.
type resetting struct {
	tried        *renewal.Way // in place of the chosen one; see Try
	restartNext  bool         // the next operation gets new processes
	restartEach  bool         // so does each trial
	startChecked bool
	startWipes   error // see CheckRestart
}

// NewRewindable is New for a testbed whose data may go back between operations. Those of load must stay.
func NewRewindable(bed *testbed.Testbed) *Runner {
	rewinder.Attach(bed)
	return New(bed)
}

func (r *Runner) way() renewal.Way {
	if r.tried != nil {
		return *r.tried
	}
	return rewinder.WayOf(r.bed)
}

// rewinder returns that of the testbed, which outlives its runners.
func (r *Runner) rewinder() *rewinder.Rewinder {
	of := rewinder.Of(r.bed)
	of.Killed = r.Killed
	return of
}

// reset takes the last operation back, if the testbed does that.
func (r *Runner) reset(ctx context.Context) error {
	if r.pin != nil {
		return r.resetToPin(ctx)
	}
	way := r.way()
	if !way.Rewinds {
		return nil
	}
	r.finish(ctx)
	if err := ctx.Err(); err != nil {
		return err
	}
	shortcut.In(ctx).Suspend(r.onNew) // a finding must show with the whole command
	way.Restarts = way.Restarts || r.restartNext
	r.restartNext = false
	defer r.discard(ctx)
	return r.rewinder().Rewind(ctx, way)
}

// MayOrphanJobs reports whether a rewind can come while a relay queues a job. That job then finds none of its rows.
func (r *Runner) MayOrphanJobs() bool { return r.way().Rewinds && !r.WorksLate() }

// discard drops the writes of a rewind, which are not the service's.
func (r *Runner) discard(ctx context.Context) {
	if r.observer.Active() {
		r.observer.Begin(ctx)
	}
}

// declareReset tells the judge how the operations are made.
func (r *Runner) declareReset() {
	if rewinder.Of(r.bed) == nil {
		return
	}
	way := r.way()
	r.observer.Update(func(f *effect.Facts) { f.Declared.Rewound, f.Declared.Identical = way.Rewinds, way.Identical })
	if lacks := r.NotRewound(); way.Rewinds && len(lacks) > 0 {
		r.observer.NotChecked("what earlier attempts have left in " + strings.Join(lacks, " and ") + ", which the test cannot rewind")
	}
	for _, table := range way.Unseen {
		r.observer.LeaveOpen(effect.Place{Table: table}, "Only the first "+r.bed.Target.Words().Request+" changed "+table+
			", and no later one with the same data. So that change was not tested.", "it is no work of the operation")
	}
}

// NotRewound names the stores that a checkpoint lacks.
func (r *Runner) NotRewound() []string { return r.rewinder().Lacks() }

// Checkpoint saves the data before the first operation, for the experiment that chooses how operations are made.
func (r *Runner) Checkpoint(ctx context.Context) error { return r.rewinder().Keep(ctx) }

// Try makes the next operations of that experiment in one way.
func (r *Runner) Try(w renewal.Way) {
	w.Lingers = r.measured
	r.tried = &w
}

// Choose ends that experiment. It adds its measurements to the way, and gives up a checkpoint that is not needed.
func (r *Runner) Choose(ctx context.Context, w renewal.Way) (renewal.Way, error) {
	if r.measured <= service.Promptly { // the controls measure later work
		w.Lingers = r.measured
	}
	if w.Rewinds {
		return w, nil
	}
	return w, r.rewinder().Close(ctx)
}

// SharedCalls lists the calls that different operations have made under one key of the provider. It lists none if a
// call may belong to an earlier operation, or if operations rightly have the same ids.
func (r *Runner) SharedCalls(since time.Time) (calls []evidence.Call) {
	if r.AwaitsEffects() || len(r.bed.Companions) > 0 || r.way().Rewinds {
		return nil
	}
	for _, call := range r.bed.Ledger.Shared(since) {
		calls = append(calls, evidence.Call{Kind: call.Kind, Key: call.Name})
	}
	return calls
}

// NameOf is the key by which the changes of an operation may name it. A short one would be found everywhere.
func (r *Runner) NameOf(key string) string {
	const distinctive = 5
	if given := r.bed.Target.Key.Value; r.way().Identical && len(given) >= distinctive {
		return given
	}
	return key
}

// ShowsCounts reports whether many operations in a row would soon show what recurs by count, such as a tenth order.
func (r *Runner) ShowsCounts() bool { return !r.Lags() && !r.way().Rewinds }
