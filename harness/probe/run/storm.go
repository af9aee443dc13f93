package run

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/engine/loadgen"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
)

// This file plans the operations of a run, and sends them while the faults strike.

// buildPlan makes the plan and saves it. It refuses keys that a running service has executed before: their old executions would be counted again.
func (r *run) buildPlan(ctx context.Context) (err error) {
	if r.whole, err = workload.Build(r.input); err != nil {
		return err
	}
	r.plan = r.whole
	if s := r.Share; s != nil {
		r.plan = r.whole.Shares(s.Of)[s.Number-1]
	}
	digest := r.whole.Digest()
	if !strings.HasPrefix(digest, r.Plan) {
		return fmt.Errorf("%w: seed %d gives plan %.12s, not %s", ErrOtherPlan, r.Seed, digest, r.Plan)
	}
	r.facts.PlanDigest = digest
	if r.namesPlan() {
		r.facts.Reproduce += " --plan " + digest[:12]
	}
	if err := history.WriteOperations(filepath.Join(r.Dir, FilePlan), r.plan.Operations()); err != nil {
		return err
	}

	if !r.Target.Running() || r.Salt == (target.KeyBytes{}) {
		return nil // no key can have been used before
	}
	owners := r.rowOwners()
	for _, name := range r.Target.Evidence.Sources() {
		list, err := r.client.ReadSource(ctx, name, owners)
		if err != nil {
			return fmt.Errorf("%w: %s: evidence.%s: %w", testbed.ErrUnreachable, r.Target.File(), name, err)
		}
		if used := owners.FindOwners(list, r.client.Scope, r.client.RowsIn(name)); len(used) > 0 {
			return fmt.Errorf("%w: %s: evidence.%s: there are already executions for the keys of seed %d, such as %s; use another seed, or an empty database",
				service.ErrTargetFile, r.Target.File(), name, r.Seed, used[0].Name)
		}
	}
	return nil
}

// storm sends the traffic while the faults strike. It returns when every key has its final answer or was given up.
func (r *run) storm(ctx context.Context) (failed error) {
	writer, err := history.Create(filepath.Join(r.Dir, FileHistory))
	if err != nil {
		return err
	}
	if r.renewsFirst {
		r.bed.Logins.RenewAll(ctx)
	}
	r.watchCalls(ctx)
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	zero := time.Now()
	r.facts.Started = zero
	note := func(kind, text string) {
		writer.Note(history.Note{AtNS: int64(time.Since(zero)), Kind: kind, Text: text})
	}
	system := r.bed.FaultSystem()
	system.Target = r.ops.Waits().Complete(system.Target)
	system.Note = func(n history.Note) {
		n.AtNS = int64(time.Since(zero))
		writer.Note(n)
	}
	timeline, err := fault.NewTimeline(r.Scenario.Faults, system)
	if err != nil {
		return errors.Join(err, writer.Close())
	}
	var holding loadgen.Holder
	if r.Scenario.NeedsHold() {
		h, err := service.NewHolder(ctx, r.bed, zero, writer)
		if err != nil {
			return errors.Join(err, writer.Close())
		}
		defer func() { failed = errors.Join(failed, h.Close(ctx)) }()
		h.Faults = len(r.Scenario.Faults)
		holding = h
	}
	stopSupervisor := r.ops.Keeper().Supervise(ctx, zero)
	remote := r.Send != nil && holding == nil
	if !remote { // workers do not tell when their phases start
		timeline.Tie(r.Scenario.Workload.Starts())
	}
	if first := r.Scenario.Workload.Phases[0]; r.onEvents {
		timeline.FollowEvents(first.Name, operationsBeforeFaults(r.Scenario))
	}
	striking, stopFaults := context.WithCancel(ctx)
	defer stopFaults()
	atGate := r.newGateStop(stopFaults)
	healed := make(chan struct{})
	clock := newFaultClock(timeline, zero, r.Scenario.Workload.Phases, remote)
	var faults error
	go func() {
		defer close(healed)
		faults = clock.run(striking, atGate.recording(faultCounter{writer, &r.bed.Attached().Faults}))
	}()
	stopWatch, stopIndex := r.watchTransactions(ctx), service.IndexLogs(r.bed, zero)
	stopTimer := (&service.CommitTimer{Database: r.bed.Inspector(), Zero: zero, Late: service.CommitLate, Note: writer.Note}).Run(ctx, healed)
	traces := r.facts.PlanDigest
	if r.Target.HasTraceContext() {
		traces = ""
	}
	settle, age := r.Scenario.Settle, r.claimAgeing()
	lasts, oldest := r.contract.RecoveryAfterFault(), time.Duration(0)
	switch {
	case !r.mayRunOut && !r.HasFailed: // otherwise a refusal would be asked about for as long as any claim may last
		settle.Within = max(settle.Within, lasts+time.Second)
	case r.HasFailed && lasts > settle.Within: // no wait of this run could show a key to be stuck
		settle.Within, oldest = settle.Within/4, lasts+time.Second
	}
	config := loadgen.Config{
		Webhook: r.Target.Webhook, Logins: r.bed.Logins, Request: r.pace.Request,
		Plan: r.plan.Traffic(), Targets: r.urls(), Headers: r.Target.HeaderLines(r.bed.Accounts), KeyHeader: r.Target.Key.Header, KeyPlaced: r.Target.Key.In != target.KeyInHeader, Contract: r.contract,
		Traces: traces, Writer: writer, Zero: zero, Healed: healed, Progress: r.Progress, MaxLate: r.Scenario.MaxLate, Limits: r.Limits, Holder: holding,
		Settle: loadgen.Settle{Within: settle.Within, Every: settle.Every, Age: age, Oldest: oldest, Lasting: r.lastingRefusals()},
	}
	var sent loadgen.Result
	stopSpill := r.spill(ctx)
	if remote {
		sent, err = r.Send(ctx, config, r.whole)
	} else {
		config.Enter, config.Admit = r.renewingFirst(clock.enter), timeline.Admit
		shown, endShown := r.showingLive(atGate.watching(striking, config))
		sent, err = loadgen.Run(ctx, r.stoppingWhenRefused(r.stoppingAtLimit(shown, stop), stop))
		endShown()
	}
	if err = errors.Join(err, stopSpill()); err != nil {
		stopFaults() // they may wait for a phase
	}
	<-healed
	stopTimer()
	stopWatch()
	logs := stopIndex()
	r.facts.Processes, r.facts.Crashes = len(r.ops.Keeper().All()), stopSupervisor()
	if ctx.Err() != nil {
		why := "a signal"
		if r.ops.Limited() != nil {
			why = "the rate limit of the service"
		} else if r.refusals != nil && r.refusals.stopped {
			why = "the refusals of new requests"
		}
		note("interrupted", "the run was stopped by "+why)
		faults = nil
	}
	stopped := atGate.doubts()
	if stopped != nil {
		faults = withoutCancellation(faults)
	}
	r.facts.Took = time.Since(zero)
	if err := errors.Join(err, faults, writer.Close()); err != nil {
		return err
	}
	r.facts.Latency, r.facts.Logged = sent.Latency.Summaries(), r.loggedAtFailures(logs)
	r.noteLockedOut(logs)
	r.facts.Doubts = slices.Concat(r.facts.Doubts, r.Doubts, stopped, sent.Doubts, r.doubtsOfCompanions())
	if ctx.Err() == nil && stopped == nil {
		doubts, notChecked := timeline.Coverage()
		r.facts.Doubts = append(r.facts.Doubts, doubts...)
		for _, what := range notChecked {
			r.observer.NotChecked(what)
		}
	}
	return stats.WriteLog(filepath.Join(r.Dir, FileLatency), sent.Latency)
}
