package run

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/engine/controls"
	"github.com/idemstorm/idemstorm/harness/internal/engine/measure"
	"github.com/idemstorm/idemstorm/harness/internal/engine/operation"
	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
	"github.com/idemstorm/idemstorm/harness/internal/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/internal/facts/journal"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/store"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/fault"
)

// fileEffects holds what the controls and the traffic have changed.
const fileEffects = "effects.json.gz"

// runControls begins to capture changes, and finds out what single requests do.
func (r *run) runControls(ctx context.Context) error {
	r.openObserver(ctx)
	r.controls.Learn(ctx, controls.WithClient(r.client), controls.Further(r.ops, r.Target, r.judgesKeyless())...)
	r.Target = r.ops.Waits().Complete(r.Target) // for the testbed of a serial control
	if r.lender.Known.Check != nil {            // a stage with a testbed of its own must not ask what the check has settled
		r.controls.Experiment(ctx, r.client)
	}
	return r.readControls(ctx)
}

// judgesKeyless reports whether the scenario needs controls without a key.
func (o Options) judgesKeyless() bool {
	claimed := o.Scenario.Invariants
	return len(claimed) == 0 || slices.Contains(claimed, contract.KeyMissing.Invariant())
}

// readControls notes what the controls show.
func (r *run) readControls(ctx context.Context) (err error) {
	if err := r.observer.CheckReached(); err != nil {
		return err
	}
	r.observer.Update(func(f *effect.Facts) { f.Doubled = r.client.Doubled })
	model := r.observer.Model()
	r.live.Keyless = model.SharedKeylessAnswer()
	if does := model.OneRequest(); len(does) > 0 {
		r.Facts = append(slices.Clip(r.Facts), verdict.Fact{Name: "one " + r.Target.Words().Request, Value: strings.Join(does, ", ")})
	}
	if r.observer.FindWitness() != "" {
		r.client.Captured = r.observer.Executions
	}
	if e := r.Target.Evidence; e.Metrics != "" && e.By == target.ByOperation && !r.Target.Running() {
		if r.counted, err = evidence.Counters(ctx, r.metricsURLs()); err != nil {
			return fmt.Errorf("read the servers' counters: %w", err)
		}
	}
	return ctx.Err()
}

func (r *run) openObserver(ctx context.Context) {
	lost := slices.DeleteFunc(r.bed.Attached().All(), func(n *store.Named) bool {
		return !slices.Contains(r.losing, fault.Target(n.Driver.Part))
	})
	r.observer = r.ops.Observe(ctx, r.started, lost...)
	r.controls = controls.New(r.ops)
	for _, n := range lost {
		r.observer.NotChecked("changes in " + n.Driver.Title + ", because the scenario makes it lose data")
	}
}

// beginTraffic opens the window of the traffic.
func (r *run) beginTraffic(ctx context.Context) error {
	switch e := r.Target.Evidence; {
	case r.Target.Running():
		r.observer.SkipTraffic(ctx, "Idemstorm did not start the service")
	case e.By == target.ByOperation && e.Accounts != "":
		r.observer.SkipTraffic(ctx, "the queries cover orders and balances")
	case len(r.Target.Setup) > 0 && r.ops.Traits().Lags:
		r.settle(ctx)
	}
	if slices.ContainsFunc(r.Scenario.Faults, func(f fault.Spec) bool { return strings.HasPrefix(f.Kind, "postgres-") }) {
		r.observer.NoteDatabaseCrash()
	}
	return r.ops.Begin(ctx, operation.Load, nil)
}

// dropControls removes the rows and counts of the controls from evidence that names operations, since they belong to none.
func (r *run) dropControls(set *evidence.Set) {
	for name, before := range r.counted {
		if _, known := set.Counters[name]; known {
			set.Counters[name] -= before
		}
	}
	control := r.client.Asked
	set.Orders = slices.DeleteFunc(set.Orders, func(o evidence.Order) bool { return control(o.Key) })
	set.Audits = slices.DeleteFunc(set.Audits, func(a evidence.Audit) bool { return control(a.Key) })
	set.Replays = slices.DeleteFunc(set.Replays, func(a evidence.Audit) bool { return control(a.Key) })
	set.Records = slices.DeleteFunc(set.Records, func(k evidence.Record) bool { return control(k.Key) })
	set.Charges = slices.DeleteFunc(set.Charges, func(c evidence.Charge) bool { return control(c.Key) })
}

// recordTraffic reads the window of the traffic, and runs the serial controls that its comparison needs.
func (r *run) recordTraffic(ctx context.Context, set evidence.Set) error {
	givenUp := r.observer.JobsGivenUp(ctx)
	traffic := r.ops.Changes(ctx)
	if !r.observer.Active() {
		return nil
	}
	sorted, err := r.sortOperations(set)
	if err != nil {
		return err
	}
	traffic.Operations = sorted.count()
	sorted.addTold(&traffic)
	if err := r.checkStart(ctx, traffic.Done); err != nil {
		return err
	}
	traffic.Faultless = len(r.Scenario.Faults) == 0 && !r.Scenario.NeedsHold()
	if len(r.Scenario.Faults) > 0 {
		traffic.Operations = r.observer.AllowForFailedJobs(traffic, givenUp)
		traffic.Operations = r.observer.AllowForLostJobs(traffic)
		traffic.Operations = r.allowForOpenJobs(traffic)
	}
	r.observer.Update(func(f *effect.Facts) {
		if f.Traffic = &traffic; r.Target.HasRunningStore() {
			f.NoSerial = "a store runs already, and knows the keys"
		}
	})
	compared := r.observer.Model().CompareRun()
	if compared.NeedsSerial {
		r.explainByTick(ctx, traffic)
		compared = r.observer.Model().CompareRun()
	}
	if !compared.NeedsSerial {
		return nil
	}
	r.checkQuota(ctx)
	sofar, err := judge(r.Dir, r.facts)
	if err == nil && isConvicted(sofar.Verdict) && !compared.MayRekey { // the evidence alone does not show that doubt
		r.observer.Update(func(f *effect.Facts) { f.NoTraffic = "the evidence already shows wrong executions" })
		return nil
	}
	if err := r.giveBack(ctx, sofar, err); err != nil { // a serial control takes its place
		return err
	}
	r.Progress.Phase("compare effects", 0)
	defer r.Progress.Done()
	for _, reverse := range []bool{false, true} {
		if reverse && !r.isUnexplained() {
			break
		}
		if err := r.runSerial(ctx, sorted, reverse); err != nil {
			r.observer.Missing("the effects could not be compared with those of the same " + r.Target.Words().Requests +
				" one after the other: " + err.Error())
			break
		}
	}
	return nil
}

func (r *run) checkQuota(ctx context.Context) {
	defer func(was bool) { r.client.Alike = was }(r.client.Alike)
	r.client.Alike = true
	measure.CheckQuota(ctx, r.ops, r.afterTraffic(false), r.afterTraffic(len(r.Scenario.Faults) > 0))
}

// afterTraffic is a fresh operation at the first server. The run may have stopped all processes. A full quota outlasts
// their restart, unlike the damage that a fault has done to a worker.
func (r *run) afterTraffic(restarts bool) operation.Operation {
	return controls.Fresh(func(ctx context.Context, kind effect.Kind, _ int) (controls.Request, error) {
		k := r.ops.Keeper()
		start := k.Start
		if restarts {
			start = k.Replace
		}
		for _, n := range append([]int{1}, k.Companions()...) {
			if err := start(ctx, n); err != nil {
				return controls.Request{}, err
			}
		}
		return controls.WithClient(r.client)(ctx, kind, 0)
	}, 0)
}

// checkStart looks for rows that are missing after a fault has restarted a server. It then executes one more request,
// and starts the server once more, to see whether the start removes them.
func (r *run) checkStart(ctx context.Context, executions int) error {
	restarts := func(f fault.Spec) bool {
		return strings.HasPrefix(f.Kind, "replica-kill") || f.Kind == "replica-restart"
	}
	if !slices.ContainsFunc(r.Scenario.Faults, restarts) || len(r.bed.Replicas) == 0 {
		return nil
	}
	if rows, known := r.observer.RowsOfWork(ctx); !known || rows >= executions {
		return nil
	}
	start := func(ctx context.Context) error { return r.ops.Keeper().Start(ctx, 1) }
	if start(ctx) != nil {
		return nil // the facts are judged as they are
	}
	_, _ = r.ops.Run(ctx, controls.Fresh(controls.WithClient(r.client), 0)) // only its rows matter
	if err := r.ops.Keeper().Kill(1); err != nil {
		return err
	}
	return r.observer.CheckStart(ctx, start)
}

// isConvicted reports whether the saved evidence shows a lost or a repeated execution.
func isConvicted(v verdict.Verdict) bool {
	return slices.ContainsFunc(v.Findings, func(f verdict.Finding) bool {
		return f.Status == verdict.Violated && (f.Invariant == "at-most-once" || f.Invariant == "acked-durable")
	})
}

func saveEffects(dir string, facts effect.Facts) error {
	w, err := journal.Create(filepath.Join(dir, fileEffects))
	if err != nil {
		return err
	}
	w.Add(facts)
	return w.Close()
}

func loadEffects(dir string) (facts effect.Facts, err error) {
	err = journal.Read(filepath.Join(dir, fileEffects), func(f effect.Facts) { facts = f })
	return facts, err
}

// compareEffects compares the effects in a run directory. Runs of version 1 have no such file: their evidence holds the
// results of their comparisons.
func compareEffects(dir string, run verdict.Run, declare func(*effect.Declared)) effect.Comparison {
	_, written := run.Digests[fileEffects]
	facts, err := loadEffects(dir)
	switch {
	case errors.Is(err, fs.ErrNotExist) && !written:
		return effect.Comparison{}
	case err != nil:
		return effect.Comparison{Missing: []string{"the captured changes could not be read: " + err.Error()}}
	}
	declare(&facts.Declared)
	return effect.Classify(facts).CompareRun()
}
