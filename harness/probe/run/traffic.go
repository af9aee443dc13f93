package run

import (
	"context"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/engine/controls"
	"github.com/idemstorm/idemstorm/harness/engine/measure"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
)

// This file watches what the traffic of a run changes.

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
	r.decideOnSpill()
	return r.ops.Begin(ctx, operation.Load, nil)
}

// recordTraffic reads the window of the traffic, and runs the serial controls that its comparison needs.
func (r *run) recordTraffic(ctx context.Context, set evidence.Set) error {
	givenUp := r.observer.JobsGivenUp(ctx)
	traffic := r.ops.Changes(ctx)
	if !r.observer.Active() {
		return nil
	}
	r.noteRanOut(traffic.Changes)
	traffic.Faultless = !disturbs(r.Scenario)
	if r.observer.Facts().Spilled {
		r.observer.Update(func(f *effect.Facts) { f.Traffic = &traffic })
		if sofar, err := r.judgeSoFar(ctx); err != nil || sofar.Verdict.ByOwners {
			return err
		}
		var err error
		if traffic.Changes, err = r.unspill(); err != nil {
			return err
		}
	}
	sorted, err := r.sortOperations(set)
	if err != nil {
		return err
	}
	traffic.Operations, r.wasRefused = sorted.count(), sorted.rejected
	sorted.addTold(&traffic)
	if err := r.checkStart(ctx, sorted.ofMain); err != nil {
		return err
	}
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
	if !compared.NeedsSerial {
		return nil
	}
	sofar, err := r.judgeSoFar(ctx)
	if err != nil || sofar.Verdict.ByOwners {
		return err
	}
	if r.explainByTick(ctx, traffic); !r.observer.Model().CompareRun().NeedsSerial {
		return nil
	}
	r.checkQuota(ctx)
	if r.isConvicted(sofar.Verdict) && !compared.MayRekey { // the evidence alone does not show that doubt
		r.observer.Update(func(f *effect.Facts) { f.NoTraffic = "the run has failed already" })
		return nil
	}
	r.handsOn = false
	if r.follows.hasData() { // a serial control would begin with other data
		return errNeedsOwn
	}
	if err := r.giveBack(ctx, sofar, nil); err != nil { // a serial control takes its place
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

// judgeSoFar judges the run as if no serial control were to follow. If none will, a quota may still explain a loss.
func (r *run) judgeSoFar(ctx context.Context) (verdict.Run, error) {
	if err := saveEffects(r.Dir, r.observer.Facts()); err != nil {
		return verdict.Run{}, err
	}
	sofar, err := judge(r.Dir, r.facts)
	isLoss := func(f verdict.Finding) bool { return f.Invariant == "acked-durable" && f.Status == result.Violated }
	if sofar.Verdict.ByOwners && slices.ContainsFunc(sofar.Verdict.Findings, isLoss) {
		r.checkQuota(ctx)
	}
	return sofar, err
}

func (r *run) checkQuota(ctx context.Context) {
	defer func(was bool) { r.client.Alike = was }(r.client.Alike)
	r.client.Alike = true
	measure.CheckQuota(ctx, r.ops, r.afterTraffic(false), r.afterTraffic(len(r.Scenario.Faults) > 0))
}

// checkStart looks for rows of the main route that are missing after a fault has restarted a server. It then executes one more request,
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
