package fault

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/target"
)

// replicaPause stops a server long enough for others to take over its claims. Then its workers continue where they stopped.
var replicaPause = Kind{
	Name:  "replica-pause",
	Story: "a server process is stopped (SIGSTOP), and continues where it was when the fault ends (SIGCONT)",
	Sees:  "no answer from that server; the others answer 409 (stale), and then take over",
	Holds: "when the process continues, it commits nothing for a key that another one has taken over",
	On:    anyReplica,
	Injector: onReplicas(
		func(_ context.Context, r *target.Replica) error { return r.Pause() },
		func(_ context.Context, r *target.Replica) error { return r.Resume() },
	),
}
