// Package preflight checks a target file against its service, measures the service, and proposes declarations.
package preflight

import (
	"context"
	"errors"
	"path/filepath"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/throttle"
	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/sandbox/shortcut"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/scenarios"
)

// CheckTarget starts the target or connects to it, sends a few requests, and reads the evidence. dir takes logs. An
// error means that the target could not be started or reached, or that the target file does not fit it.
//
// shared are the options of a testbed that later probes can use; nil if they have their own. waits are those that
// an earlier check has measured.
func CheckTarget(ctx context.Context, p *pool.Pool, shared *testbed.Options, t target.Target, waits operation.Waits, dir string, l Listener) (err error) {
	started := time.Now()
	starts := starts{p, t, dir, l.Repaired, l.Failed}
	if t, err = t.With(scenarios.Scenario{}.Subject, ""); err != nil {
		return err
	}
	needs := ownTestbed(t, dir)
	if shared != nil {
		needs = pool.Needs{Options: *shared, Replays: l.Replay != nil, New: l.Start > AnyProcesses}
	}
	shortcut.In(ctx).Suspend(l.Start == WholeCommand)
	needs.FirstAlone = beginsWithOne(t) && (l.Replay == nil || !l.Replay.LogsIn)
	lease, err := p.Borrow(ctx, needs)
	if err != nil {
		return errors.Join(err, starts.afterStart(ctx, err))
	}
	c := newCheck(operation.New(lease.Testbed), operation.WarmUp)
	c.say, c.proposal, c.asks, c.controlled, c.idle = l.Say, l.Propose, l.Ask, l.Controlled, l.Idle
	c.suspect, c.mayDecide = l.suspect, l.MayDecide
	c.scheduler, c.findsProfile, c.servers = l.HasScheduler, l.FindsProfile, serversFor(needs)
	c.learned, c.replay, c.starts, c.ofRoute = l.Learn, l.Replay, starts, l.OfRoute
	if lease.Reloaded {
		c.beginReloaded()
	}
	c.ops.Expect(waits)
	defer c.learn(calibration.Calibration{}) // for the last waits
	if l.Repaired != nil {
		c.trials = &trials{pool: p, file: t.File(), dir: filepath.Join(dir, "repairs"), keptValues: needs.Params, downloads: t.Start.Downloads}
	}
	c.Target, c.Contract, c.OnFresh, c.started, c.calibrates = t, t.StatedContract(), c.beginFresh, started, lease.Shared
	awaitWorkerSearch := starts.watchJobs(ctx, lease.Testbed)
	err = c.run(ctx)
	awaitWorkerSearch()
	if c.unstarted != nil && !lease.Reloaded {
		err = lease.Moved(c.unstarted)
		return errors.Join(err, lease.End(ctx, pool.Spoilt), starts.afterStart(ctx, err))
	}
	if err == nil && !c.failed && c.calibrates {
		if err = c.finishCalibration(ctx); c.noteRefusedSetup(err) || c.noteLimit(err) {
			err = nil
		}
	}
	limit, met := waits.Limits.Met()
	if lease.Reloaded && (err != nil || met || c.needsNewProcesses()) {
		return errors.Join(err, ErrNeedsNewProcesses, lease.End(ctx, pool.Spoilt))
	}
	if met && !limit.OfSetup { // it explains each refusal, and the caller has the cure
		return errors.Join(service.WithLastWords(ctx, c.Bed, throttle.Error{}), lease.End(ctx, pool.Spoilt))
	}
	c.noteReplicas(ctx)
	if c.mayNeedLauncher() {
		return errors.Join(err, ErrNeedsLauncher, lease.End(ctx, pool.Spoilt))
	}
	if l.Start == WholeCommand && err == nil && c.refused == nil {
		shortcut.In(ctx).CloseBook()
	}
	state := pool.Spoilt
	if err == nil && c.hasEnough {
		state = pool.Changed
	}
	if err == nil && c.hasEnough && c.decided {
		state = pool.Working
	}
	if err = lease.Moved(service.WithLastWords(ctx, c.Bed, err)); err == nil && !c.failed && c.calibrates {
		state = pool.Working
		c.noteCalibration()
	}
	if err == nil && (!c.failed || c.decided || c.invented.savesOnlyKey) && c.tryUnreadable(ctx) {
		state = pool.Spoilt
	}
	if err == nil && !c.failed && c.trials != nil {
		var restarted bool
		restarted, err = c.tryRestart(ctx)
		if restarted {
			state = pool.Spoilt
		}
	}
	difference := c.compareProcesses(ctx)
	err = errors.Join(err, lease.End(ctx, state))
	err = errors.Join(err, starts.afterRefusal(ctx, c, difference))
	if c.repairs != nil {
		l.Repaired(c.repairs)
	}
	if c.whyRefused != "" {
		c.addFailure("%s", c.whyRefused)
	}
	return err
}

// noteReplicas lets the test begin again with one store for a server and its replicas.
func (c *targetCheck) noteReplicas(ctx context.Context) {
	for _, r := range c.Bed.Attached().Replicas(ctx) {
		entry := target.Store{Kind: r.Driver.Name, ReplicaOf: r.Of}
		c.Bed.Target.NoteFound(target.Found{Addr: r.Server, Title: "a read replica of " + r.Driver.Title, Store: entry})
	}
}

// run goes through the steps, until one fails.
func (c *targetCheck) run(ctx context.Context) error {
	c.endpoint, _ = c.Target.Endpoint(contract.ServiceRoute)
	for _, step := range []func(context.Context) error{c.checkAddress, c.readAlways, c.readEvidence, c.chooseWay, c.startFurther, c.noteStart, c.measureSleeps, c.sendFirstToAll, c.checkDatabase, c.sendAgain, c.recogniseProfile, c.measureSleeps, c.noteServing, c.showEffects, c.sendForEachUser, c.sendOther, c.sendWithoutKey, c.tryWithoutKeyStore, c.predict} {
		var limit throttle.Error
		if err := step(ctx); c.noteRefusedSetup(err) || c.noteLimit(err) {
			return nil
		} else if errors.As(err, &limit) {
			c.addFailure("%v", limit)
		} else if err != nil {
			return err
		}
		if c.failed {
			return nil
		}
	}
	return nil
}
