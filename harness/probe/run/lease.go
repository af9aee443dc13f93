package run

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"path/filepath"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
)

// CanShare reports whether a scenario can run on a testbed that others use too.
func CanShare(faults []fault.Spec) bool {
	return !fault.NeedsPostgres(faults) && len(fault.LoseData(faults)) == 0
}

// traffic is the lease that the run asks for.
func (o Options) traffic() pool.Traffic {
	fixture := o.Scenario.Workload.Fixture
	t := pool.Traffic{Target: o.Target, Dir: o.Dir, Plan: o.Seed, Own: !o.lender.Shares, Options: &testbed.Options{
		Target: o.Target, Program: o.Program, Dir: o.Dir, Faults: o.Scenario.Faults, Follow: o.Scenario.NeedsHold(), Lazy: true,
		Population: target.UserSpec{Users: cmp.Or(fixture.Users, 20), Positions: fixture.Positions, Cash: cmp.Or(fixture.Cash, "1000000.00"), Seed: o.Seed},
	}}
	t.Known, t.Adopts, t.Kept = o.known(), o.follows != nil, o.handsOn || o.follows.hasData()
	if !o.judgesKeyless() {
		t.Without = []effect.Kind{effect.Keyless}
	}
	return t
}

// known is what the run need not find out.
func (o Options) known() calibration.Calibration {
	if o.follows != nil {
		return o.follows.known
	}
	return o.lender.Known
}

// assumed lists what the verdict takes for granted.
func (r *run) assumed() []string {
	if r.lender == nil {
		return service.Assumed(r.bed)
	}
	return append(service.Assumed(r.bed), r.lender.Known.Assumed...)
}

// takeCalibration saves the calibration as if the run had made it, so that its files can be judged alone.
func (r *run) takeCalibration(ctx context.Context) (err error) {
	if r.deadlocks, err = r.newDeadlocks(ctx); err != nil {
		return err
	}
	if r.shared {
		r.controls.LearnRoutes(ctx, r.client, nil)
	}
	return errors.Join(r.saveMeanings(r.contract.Meanings), r.readControls(ctx), r.fitScenario(r.known().Check.Pace))
}

// endWrites stops the service. One that the next probe can use only has to be quiet.
func (r *run) endWrites(ctx context.Context) error {
	if isWanted := r.handsOn || r.shared && !r.lender.Last(); !isWanted || r.hasFailedRequests() {
		r.handsOn = false
		return r.observer.Stopping(ctx, func() error { return r.bed.StopReplicas(ctx) })
	}
	r.ops.Await(ctx, wait.Abandoned(r.pace.Request))
	return nil
}

// hasFailedRequests reports whether a request failed although no fault struck. Then the verdict needs the number of
// deadlocks, which is complete only when the connections are closed.
func (r *run) hasFailedRequests() bool {
	if len(r.Scenario.Faults) > 0 {
		return false
	}
	for e, err := range history.Scan(filepath.Join(r.Dir, FileHistory)) {
		a := e.Attempt
		if err != nil || a != nil && a.Status >= http.StatusInternalServerError {
			return true
		}
		if a != nil && a.Status == 0 && time.Duration(a.DoneNS-a.SentNS) >= service.OpenTooLong {
			return true
		}
	}
	return false
}

// giveBack ends the lease of the testbed.
func (r *run) giveBack(ctx context.Context, judged verdict.Run, failed error) error {
	r.observer.Close()
	leaves := func(f verdict.Finding) bool {
		return f.Status == result.Violated || f.Status == result.Inconclusive && f.Invariant == "recovers"
	}
	state := pool.Quiet
	switch {
	case failed != nil, !r.shared && !r.handsOn, r.ops.Limited() != nil, len(r.facts.Doubts)+len(r.facts.Crashes) > 0:
		state = pool.Spoilt
	case len(r.Scenario.Faults) > 0 && r.ops.Traits().DefersWork: // a job may come again when its lease ends
		state = pool.Spoilt
	case slices.ContainsFunc(judged.Verdict.Findings, leaves):
		state = pool.Changed
	case len(r.Scenario.Faults) > 0:
		state = pool.Struck
	}
	if len(r.Scenario.Faults) > 0 {
		r.lease.NoteFaults()
	}
	r.handsOn = r.handsOn && state == pool.Quiet
	return r.lease.End(ctx, state)
}

// newDeadlocks counts the deadlocks of a run without faults.
func (r *run) newDeadlocks(ctx context.Context) (int64, error) {
	database := r.bed.Inspector()
	if len(r.Scenario.Faults) > 0 || database == nil {
		return 0, nil
	}
	n, err := database.Deadlocks(ctx)
	return n - r.deadlocks, err
}
