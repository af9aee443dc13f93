package run

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"path/filepath"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/engine/pool"
	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/engine/wait"
	"github.com/idemstorm/idemstorm/harness/internal/facts/history"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/testbed"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/fault"
)

// Lender says where a run gets its testbed.
type Lender struct {
	Pool  *pool.Pool
	Known calibration.Calibration
	// Shares lets it use one that others use too. Known must have a Check, and no other run of the pool may have the same
	// seed. Rows and work of earlier probes may cause a violation or a doubt, so the caller must confirm those.
	Shares bool
	// Last reports whether no other probe needs a testbed any more. Only Shares needs it.
	Last func() bool
	// AllKeys keeps the number of keys at any pace, for a run that no search backs up.
	AllKeys bool

	run *run // nil until it has its testbed
}

// CanShare reports whether a scenario can run on a testbed that others use too.
func CanShare(faults []fault.Spec) bool {
	return !fault.NeedsPostgres(faults) && len(fault.LoseData(faults)) == 0
}

// On is Run on a testbed of a pool. struck says that the faults of earlier probes had struck it.
func On(ctx context.Context, lender Lender, o Options) (judged verdict.Run, struck bool, err error) {
	o.lender = &lender
	if o, err = o.prepare(); err != nil {
		return judged, false, err
	}
	judged, err = o.inPrivate(func(o Options) (verdict.Run, error) { return o.record(ctx) })
	if r := lender.run; r != nil && r.shared {
		struck, err = r.lease.Struck, errors.Join(err, r.giveBack(ctx, judged, err))
	}
	return judged, struck, err
}

// traffic is the lease that the run asks for.
func (o Options) traffic() pool.Traffic {
	fixture := o.Scenario.Workload.Fixture
	t := pool.Traffic{Target: o.Target, Dir: o.Dir, Plan: o.Seed, Own: !o.lender.Shares, Options: &testbed.Options{
		Target: o.Target, Program: o.Program, Dir: o.Dir, Faults: o.Scenario.Faults, Follow: o.Scenario.NeedsHold(), Lazy: true,
		Population: target.UserSpec{Users: cmp.Or(fixture.Users, 20), Positions: fixture.Positions, Cash: cmp.Or(fixture.Cash, "1000000.00"), Seed: o.Seed},
	}}
	t.Known = o.lender.Known
	if !o.judgesKeyless() {
		t.Without = []effect.Kind{effect.Keyless}
	}
	return t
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
	pace := r.lender.Known.Check.Pace
	if !slices.ContainsFunc(r.Scenario.Faults, fault.Spec.Sweeps) {
		pace.Effects = 0
	}
	return errors.Join(r.saveMeanings(r.contract.Meanings), r.readControls(ctx), r.fitScenario(pace))
}

// urls are those of the processes that get the traffic. The testbed of the explorer has more.
func (r *run) urls() []string {
	if !r.shared {
		return r.bed.URLs()
	}
	return r.bed.URLs()[:r.Target.Start.Replicas]
}

// endWrites stops the service. One that the next probe can use only has to be quiet.
func (r *run) endWrites(ctx context.Context) error {
	if !r.shared || r.lender.Last() || r.hasFailedRequests() {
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
		return f.Status == verdict.Violated || f.Status == verdict.Inconclusive && f.Invariant == "recovers"
	}
	state := pool.Quiet
	switch {
	case failed != nil, r.ops.Limited() != nil, len(r.facts.Doubts)+len(r.facts.Crashes) > 0:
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
	return r.lease.End(ctx, state)
}
