// Package run has the stages of a run. Run lists them. They pass typed facts to one another.
package run

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/linger"
	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
)

// Run runs a scenario and judges it. Each stage saves its facts in o.Dir, and the verdict follows from these files alone; the caller saves the
// verdict. If ctx ends early, the run is judged by the facts that exist, and the verdict says that the run was interrupted. An error means that there
// is nothing to judge.
func Run(ctx context.Context, postgres *testbed.Postgres, o Options) (verdict.Run, error) {
	judged, _, err := On(ctx, Lender{Pool: pool.One(postgres).For(o.State)}, o)
	return judged, err
}

// On is Run on a testbed of a pool. struck says that the faults of earlier probes had struck it.
func On(ctx context.Context, lender Lender, o Options) (judged verdict.Run, struck bool, err error) {
	judged, r, err := lend(ctx, lender, o)
	return judged, r != nil && r.lease.Struck, err
}

// lend also returns the run; nil if it has got no testbed.
func lend(ctx context.Context, lender Lender, o Options) (judged verdict.Run, r *run, err error) {
	asked := o
	o.lender, lender.run = &lender, nil
	if o, err = o.prepare(); err != nil {
		return judged, nil, err
	}
	judged, err = o.inPrivate(func(o Options) (verdict.Run, error) { return o.record(ctx) })
	if r = lender.run; r != nil && r.lease.Shared {
		r.handsOn = r.handsOn && judged.Verdict.Exit() == verdict.ExitHeld
		err = errors.Join(err, r.giveBack(ctx, judged, err))
	}
	switch {
	case errors.Is(err, errOnlySuspected) && ctx.Err() == nil:
		asked.bearsRefusals = true
	case err != nil, ctx.Err() != nil:
		return judged, r, err
	case r.mayBeOfAgeing(judged.Verdict):
		asked.waitsForClaims = true
	case !lender.Shares && r.mayBeOfExpiry(judged.Verdict):
		asked.renewsFirst = true
	default:
		return judged, r, nil
	}
	if asked.follows.hasData() {
		asked.follows = nil
	}
	return lend(ctx, lender, asked)
}

// record goes through the stages, and returns what the judge needs beside their files.
func (o Options) record(ctx context.Context) (verdict.Run, error) {
	if err := o.saveInputs(); err != nil {
		return verdict.Run{}, err
	}
	r, err := o.start(ctx)
	o.lender.run = r
	if i := slices.IndexFunc(unavailable, func(reason error) bool { return errors.Is(err, reason) }); i >= 0 && o.Among {
		return notRun(o, unavailable[i])
	}
	if err != nil {
		return verdict.Run{}, err
	}
	stages := []func(context.Context) error{
		r.planForGates, // adds requests if the scenario has too few for a percentile
		r.aimAtKeys,    // finds what an outage of the key store strikes
		r.fillStocks,   // that the requests would use up
		r.setUp,        // sends the requests that log in, or create what the operations need
		r.buildPlan,    // fixes every operation before the first one is sent
		r.readBefore,   // environment, balances, and what the servers hold
		r.beginTraffic, // what changes from here on belongs to the traffic
		r.countUse,     // what the stores have got so far
		r.storm,        // sends the operations while the faults strike
	}
	if r.Share == nil {
		stages = append(stages, r.finalStages()...)
	}
	running, stop := r.bed.Database.WhileRunning(ctx)
	defer stop()
	if err = r.calibrate(running); err == nil {
		err = r.runStages(running, stages)
	}
	if cause := context.Cause(running); errors.Is(cause, testbed.ErrDatabaseEnded) {
		_ = r.giveBack(ctx, verdict.Run{}, cause) // nothing can be dropped from that server
		return verdict.Run{}, cause
	}
	if errors.Is(err, linger.ErrOverdue) && r.Share == nil && !r.facts.Started.IsZero() {
		err, r.facts.Doubts = nil, append(r.facts.Doubts, linger.ErrOverdue.Error()) // the answers can still be judged
	}
	if err = errors.Join(r.lease.Moved(err), r.lease.SaveLogs()); !r.lease.Shared { // for a shared one, the verdict decides
		err = errors.Join(err, r.giveBack(ctx, verdict.Run{}, err))
	}
	if err != nil {
		return verdict.Run{}, err
	}
	if r.Share != nil {
		return r.saveShare()
	}
	return r.facts, nil
}

func (r *run) runStages(ctx context.Context, stages []func(context.Context) error) error {
	for _, stage := range stages {
		if err := service.WithLastWords(ctx, r.bed, stage(ctx)); err != nil {
			return err
		}
	}
	return nil
}

// calibrate sends single requests, and fits the scenario to them.
func (r *run) calibrate(ctx context.Context) error {
	if r.shared {
		return r.runStages(ctx, []func(context.Context) error{r.checkAlways, r.takeCalibration})
	}
	if r.follows != nil {
		return r.runStages(ctx, []func(context.Context) error{r.checkAlways, r.warmUp, r.takeCalibration})
	}
	r.Progress.Phase("controls", 0)
	defer r.Progress.Done()
	fit, err := r.measurePace(ctx)
	if err != nil {
		return err
	}
	return r.runStages(ctx, []func(context.Context) error{
		r.checkAlways,        // the team's own queries return no row yet
		r.fillFirst,          // a stock lasts for the following requests
		r.client.CheckTarget, // a request to each process succeeds and is found in the evidence
		r.checkRoutes,        // and so does one to each further route
		r.learnAnswers,       // what a success looks like
		r.runControls,        // what a fresh, a repeated and a refused request change
		fit,                  // keys, clients and times for this pace
	})
}

// finalStages are the stages after the traffic. Merge does them once for all shares.
func (r *run) finalStages() []func(context.Context) error {
	return []func(context.Context) error{
		r.checkRestarts, // after an interruption
		r.checkRefusals, // of new keys
		r.awaitEffects,  // of queues, whose workers act after the answer
		r.noteUnused,    // stores that have got nothing of all that
		r.explainLogins, // that have replaced expired tokens
		r.readAfter,     // what only running servers can tell
		r.saveEvidence,  // stops the servers and reads the evidence
	}
}

// start starts the testbed: the database, the server processes, and what the faults need.
func (o Options) start(ctx context.Context) (*run, error) {
	o.Progress.Phase("start", 0)
	defer o.Progress.Done()
	started := time.Now()
	s, err := o.lender.Pool.Serve(ctx, o.traffic())
	if err != nil {
		return nil, err
	}
	r := o.newRun(s.Operations, s.Client)
	r.lease, r.shared, r.observer, r.controls, r.started = s, s.Shared && o.lender.Shares, s.Observer, s.Controls, started
	if s.Shared && len(o.Scenario.Faults) > 0 {
		s.ShortenTransactions(ctx)
	}
	r.losing = fault.LoseData(o.Scenario.Faults)
	salt := r.Salt
	if r.leaves = r.follows; r.follows.hasData() {
		if !s.Used { // a process has ended meanwhile
			return nil, errors.Join(errNeedsOwn, s.End(ctx, pool.Spoilt))
		}
		r.filled = r.follows.filled
		binary.BigEndian.PutUint32(salt[:], uint32(len(r.follows.names)))
		r.Facts = append(slices.Clip(r.Facts), verdict.Fact{Name: "data", Value: "as left by " + strings.Join(r.follows.names, ", ")})
	}
	if (r.Target.Running() || r.Target.HasRunningStore()) && salt == (target.KeyBytes{}) {
		_, _ = rand.Read(salt[:]) // the service may know every key that this seed has made before; never fails
	}
	r.input = workload.Input{
		Spec: r.Scenario.Workload, Seed: r.Seed, Contract: r.contract, Accounts: r.bed.Accounts.Users, Target: r.Target, Salt: salt,
	}
	return r, nil
}
