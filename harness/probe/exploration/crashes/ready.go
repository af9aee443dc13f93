package crashes

import (
	"context"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/store"
)

// This file tells the keeper what has happened to the processes.

// makeReady brings the processes back into service before a crash point.
func (x *crashRun) makeReady(ctx context.Context) error {
	defer x.endBackoff()()
	x.retried = false
	x.countConnections()
	if x.lostBroker() {
		x.Keeper.Broke()
	}
	proofs := x.refreshes()
	if x.Stage.ActingProcess() != nil {
		proofs = 0
	}
	x.Keeper.Struck(proofs)
	return x.Keeper.Ready(ctx)
}

// warmPool follows a fault of one connection. That may stay in the pool, broken or with an open transaction. So a test
// sends as many requests as there are connections, up to the usual number.
func (x *crashRun) warmPool(ctx context.Context) error {
	successes := min(x.Connections, rig.WarmUps)
	switch {
	case !x.InSeries(), x.Connections == 0:
		successes = rig.WarmUps
	case x.Aim == rig.AtDuplicates && x.IsShort(): // a duplicate leaves no work in an open transaction
		successes = 1
	}
	return x.Keeper.Heal(ctx, rig.WarmUpOf(1, successes))
}

func (x *crashRun) countConnections() {
	for _, r := range x.Bed.Attached().Routes() {
		if link := r.Link(); link != nil && r.Process == 1 {
			x.Connections = max(x.Connections, int(link.Stats().Active))
		}
	}
}

// restartStruck follows the kill of a crash point.
func (x *crashRun) restartStruck(ctx context.Context) error {
	n, began := x.struck(), time.Now()
	if err := x.startStruck(ctx, n); err != nil {
		return err
	}
	switch {
	case slices.ContainsFunc(x.Subscriptions, func(s rig.Subscription) bool { return s.Process == n }):
		if err := x.Keeper.AwaitConsumers(ctx); err != nil {
			return err
		}
	case n < 0: // nothing else says that it is ready
		x.Gated[n].AwaitStep(ctx, began, rig.AnsweredWithin)
	}
	return x.Keeper.Heal(ctx, rig.WarmUpOf(1, rig.WarmUps))
}

// startStruck checks what the first start after the kill of a request changes.
func (x *crashRun) startStruck(ctx context.Context, n int) error {
	start := func(ctx context.Context) error { return x.Keeper.Start(ctx, n) }
	if x.startChecked || x.Stage.ActingProcess() != nil {
		return start(ctx)
	}
	x.startChecked = true
	x.startFailed = x.Verifier.CheckStart(ctx, start)
	return x.startFailed
}

// lostBroker reports whether a connection to a broker was cut since the last call. A process that only publishes
// shows by nothing but a request that it has connected again.
func (x *crashRun) lostBroker() bool {
	before := x.brokerCuts
	x.brokerCuts = 0
	for _, r := range x.Bed.Attached().Routes() {
		consumes := slices.ContainsFunc(x.Subscriptions, func(s rig.Subscription) bool { return s.Process == r.Process })
		if _, isBroker := r.To.Store.(store.Broker); isBroker && r.Process > 0 && !consumes && r.Link() != nil {
			x.brokerCuts += r.Link().Count.Reset.Load()
		}
	}
	return len(x.Subscriptions) > 0 && x.brokerCuts > before
}

// restartServers brings back a connection that an earlier fault has cut, and that the service never opens again.
func (x *crashRun) restartServers(ctx context.Context) error {
	for _, server := range x.Bed.Replicas {
		if !server.Running() {
			continue
		}
		if err := x.Keeper.Replace(ctx, server.Number); err != nil {
			return err
		}
	}
	return nil
}
