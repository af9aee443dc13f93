package crashes

import "github.com/idemstorm/idemstorm/harness/engine/explore"

// A session in memory ends with its process, and the retry is then refused. No crash point kills such a server, but it may
// end by itself.

// noteSession follows the setup of an operation.
func (x *crashRun) noteSession(c explore.Case) {
	if x.Known.Snapshot().LosesSetup {
		x.sessions.Store(c.Key, x.Bed.Replicas[0].Process())
	}
}

// askIfSessionIsLost reports whether the server of an operation has ended since.
func (x *crashRun) askIfSessionIsLost(c explore.Case) (lost bool) {
	server, noted := x.sessions.LoadAndDelete(c.Key)
	lost = noted && server != x.Bed.Replicas[0].Process()
	if lost {
		x.Observer.Missing("the server ended after a fault, and lost the session in its memory, so the retry could not be judged. " +
			"Let it handle the errors of its connections, or keep its sessions in a store")
	}
	return lost
}
