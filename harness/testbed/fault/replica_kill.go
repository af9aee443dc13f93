package fault

import (
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/linger"
	"github.com/idemstorm/idemstorm/harness/target"
)

// replicaKill is a crash of the server.
var replicaKill = Kind{
	Name:  "replica-kill",
	Story: "a server process is killed (SIGKILL) during its requests, and started again when the fault ends",
	Sees:  "connections are reset and refused; keys whose server died get 409 (in progress), then 409 (stale)",
	Holds: "an order is complete or absent; keys of dead processes can be taken over after a time, and get a final answer",
	On:    anyReplica,
	Injector: onReplicas(
		func(_ context.Context, r *target.Replica) error { return r.Kill() },
		startAgain,
	),
}

// startEvery is the pause before a server is started again that did not come up: some exit if another fault keeps their database from them.
const startEvery = 100 * time.Millisecond

// startAgain starts a server that has ended.
func startAgain(ctx context.Context, r *target.Replica) error {
	for !r.Running() {
		err := r.Start(ctx)
		if err == nil || linger.Overdue(ctx) != nil {
			return err
		}
		select {
		case <-time.After(startEvery):
		case <-ctx.Done():
			return err
		}
	}
	return nil
}
