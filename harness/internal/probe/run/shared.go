package run

import (
	"context"
	"errors"
	"net/http"
	"path/filepath"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/fault"
	"github.com/idemstorm/idemstorm/harness/history"
	"github.com/idemstorm/idemstorm/harness/internal/probe/service"
	"github.com/idemstorm/idemstorm/harness/internal/rule/effect"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/pool"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/verdict"
)

// sharing is the state of a run on a borrowed testbed.
type sharing struct {
	pool *pool.Pool
	last func() bool
	run  *run // nil until it has its testbed
}

// CanShare reports whether a scenario can run on a testbed that others use too.
func CanShare(faults []fault.Spec) bool {
	return !fault.NeedsPostgres(faults) && len(fault.LoseData(faults)) == 0
}

// Shared is Run on a testbed of a calibrated pool. No other run of the pool may have its seed. last reports whether no
// other probe needs a testbed any more. Rows and work of earlier probes may cause a violation or a doubt, so the caller
// must confirm those with Run. struck says that their faults had struck the testbed.
func Shared(ctx context.Context, p *pool.Pool, last func() bool, o Options) (judged verdict.Run, struck bool, err error) {
	o.shared = &sharing{pool: p, last: last}
	judged, err = Run(ctx, p.Postgres(), o)
	if r := o.shared.run; r != nil {
		struck, err = r.session.Struck, errors.Join(err, r.giveBack(ctx, judged, err))
	}
	return judged, struck, err
}

func (o Options) borrow(ctx context.Context, postgres *testbed.Postgres) (*run, error) {
	traffic := pool.Traffic{Target: o.Target, Dir: o.Dir, Plan: o.Seed}
	if !o.judgesKeyless() {
		traffic.Without = []effect.Kind{effect.Keyless}
	}
	s, err := o.shared.pool.Serve(ctx, traffic)
	if err != nil {
		return nil, err
	}
	if len(o.Scenario.Faults) > 0 {
		s.ShortenTransactions(ctx)
	}
	r := o.newRun(postgres, s.Testbed)
	r.session, r.client, r.contract, r.observer = s, s.Client, s.Client.Contract, s.Observer
	return r, nil
}

// takeCalibration saves the calibration as if the run had made it, so that its files can be judged alone.
func (r *run) takeCalibration(ctx context.Context) (err error) {
	if r.deadlocks, err = r.newDeadlocks(ctx); err != nil {
		return err
	}
	pace := r.session.Pace
	if !slices.ContainsFunc(r.Scenario.Faults, fault.Spec.Sweeps) {
		pace.Effects = 0
	}
	return errors.Join(r.saveMeanings(r.contract.Meanings), r.readControls(ctx), r.fitScenario(pace))
}

// urls are those of the processes that get the traffic. The testbed of the explorer has more.
func (r *run) urls() []string {
	if r.session == nil {
		return r.bed.URLs()
	}
	return r.bed.URLs()[:r.Target.Start.Replicas]
}

// endWrites stops the service. One that the next probe can use only has to be quiet.
func (r *run) endWrites(ctx context.Context) error {
	if r.session == nil || r.shared.last() || r.hasFailedRequests() {
		return r.observer.Stopping(ctx, func() error { return r.bed.StopReplicas(ctx) })
	}
	r.observer.Drain(ctx, max(2*service.SampleEvery, r.pace.Request), service.AskWithin) // for requests whose clients have gone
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

// giveBack ends the lease of the testbed, if there is one.
func (r *run) giveBack(ctx context.Context, judged verdict.Run, failed error) error {
	if r.session == nil {
		return nil
	}
	leaves := func(f verdict.Finding) bool {
		return f.Status == verdict.Violated || f.Status == verdict.Inconclusive && f.Invariant == "recovers"
	}
	state := pool.Quiet
	switch {
	case failed != nil, len(r.facts.Doubts)+len(r.facts.Crashes) > 0, slices.ContainsFunc(judged.Verdict.Findings, leaves):
		state = pool.Spoilt
	case len(r.Scenario.Faults) > 0 && r.defersWork(): // a job may come again when its lease ends
		state = pool.Spoilt
	case len(r.Scenario.Faults) > 0:
		state = pool.Struck
	}
	return r.session.End(ctx, state)
}
