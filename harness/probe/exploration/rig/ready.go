package rig

import (
	"context"
	"errors"

	"github.com/idemstorm/idemstorm/harness/engine/keeper"
)

// restartForRetry follows a retry without an answer. The next operation reports a server that does not start.
func (x *Rig) restartForRetry(ctx context.Context) {
	if x.Ops.Traits().Exclusive { // no other request has shown that its server exits after the fault
		_ = x.Keeper.Revive(ctx)
	} else if x.Aim != NoFaults { // the process for retries may notice a fault only now. Others may be struck meanwhile
		_ = x.Keeper.Revive(ctx, x.retryServer())
	}
}

// ReplaceServers follows a request without an answer. A value of ours may have ended a server, or left it hanging with
// an open transaction.
func (x *system) ReplaceServers(ctx context.Context) error {
	return errors.Join(x.Keeper.Kill(x.Keeper.Servers()...), x.Keeper.Revive(ctx))
}

func WarmUpOf(server, successes int) keeper.WarmUp {
	return keeper.WarmUp{Servers: []int{server}, Successes: successes}
}

// reviveDamaged lets each server prove that it does all its work, if the changes show that.
func (x *Rig) reviveDamaged(ctx context.Context) error {
	if !x.Observer.Active() {
		return nil
	}
	return x.Keeper.Prove(ctx)
}

// SparesOtherServers reports whether an outage strikes only the first server, as that of a duplicate in a short test does.
func (x *Rig) SparesOtherServers() bool { return x.Aim == AtDuplicates && x.IsShort() }
