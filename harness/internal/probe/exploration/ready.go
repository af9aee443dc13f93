package exploration

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/keeper"
)

// This file tells the keeper what has happened to the processes.

// damage is what crash points have done to the processes. It outlasts their run.
type damage struct {
	backoff     backoff
	connections int   // the most that the struck server has had to one store
	brokerCuts  int64 // the connections to brokers that faults had cut at the last crash point
	settled     bool  // see handOver
}

// makeReady brings the processes back into service before a crash point.
func (x *crashRun) makeReady(ctx context.Context) error {
	defer x.endBackoff()()
	x.retried = false
	x.countConnections()
	if x.lostBroker() {
		x.keeper.Broke()
	}
	proofs := x.refreshes()
	if x.stage.ActingProcess() != nil {
		proofs = 0
	}
	x.keeper.Struck(proofs)
	return x.keeper.Ready(ctx)
}

// restartForRetry follows a retry without an answer. The next operation reports a server that does not start.
func (x *rig) restartForRetry(ctx context.Context) {
	if x.ops.Traits().Exclusive { // no other request has shown that its server exits after the fault
		_ = x.keeper.Revive(ctx)
	} else if x.aim != noFaults { // the process for retries may notice a fault only now. Others may be struck meanwhile
		_ = x.keeper.Revive(ctx, x.retryServer())
	}
}

// replaceServers follows a request without an answer. A value of ours may have ended a server, or left it hanging with
// an open transaction.
func (x *system) replaceServers(ctx context.Context) error {
	return errors.Join(x.keeper.Kill(x.keeper.Servers()...), x.keeper.Revive(ctx))
}

// warmPool follows a fault of one connection. That may stay in the pool, broken or with an open transaction. So a test
// sends as many requests as there are connections, up to the usual number.
func (x *crashRun) warmPool(ctx context.Context) error {
	successes := min(x.connections, warmUps)
	switch {
	case x.opts.series == nil, x.connections == 0:
		successes = warmUps
	case x.aim == atDuplicates && x.isShort(): // a duplicate leaves no work in an open transaction
		successes = 1
	}
	return x.keeper.Heal(ctx, warmUpOf(1, successes))
}

func warmUpOf(server, successes int) keeper.WarmUp {
	return keeper.WarmUp{Servers: []int{server}, Successes: successes}
}

func (x *crashRun) countConnections() {
	for _, r := range x.bed.Attached().Routes() {
		if link := r.Link(); link != nil && r.Process == 1 {
			x.connections = max(x.connections, int(link.Stats().Active))
		}
	}
}

// reviveDamaged lets each server prove that it does all its work, if the changes show that.
func (x *rig) reviveDamaged(ctx context.Context) error {
	if !x.observer.Active() {
		return nil
	}
	return x.keeper.Prove(ctx)
}

// restartStruck follows the kill of a crash point.
func (x *crashRun) restartStruck(ctx context.Context) error {
	n, began := x.struck(), time.Now()
	if err := x.startStruck(ctx, n); err != nil {
		return err
	}
	switch {
	case slices.ContainsFunc(x.subscriptions, func(s subscription) bool { return s.process == n }):
		if err := x.keeper.AwaitConsumers(ctx); err != nil {
			return err
		}
	case n < 0: // nothing else says that it is ready
		x.gated[n].AwaitStep(ctx, began, answeredWithin)
	}
	return x.keeper.Heal(ctx, warmUpOf(1, warmUps))
}

// startStruck checks what the first start after the kill of a request changes.
func (x *crashRun) startStruck(ctx context.Context, n int) error {
	start := func(ctx context.Context) error { return x.keeper.Start(ctx, n) }
	if x.startChecked || x.stage.ActingProcess() != nil {
		return start(ctx)
	}
	x.startChecked = true
	x.startFailed = x.verifier.CheckStart(ctx, start)
	return x.startFailed
}
