package fault

import "github.com/idemstorm/idemstorm/harness/wire"

// reset cuts connections between a statement and its answer. It is not total: the database executes the statement.
var reset = Kind{
	Name:     "path-reset",
	Story:    "a connection is reset after its statement was forwarded: the database executes it, but the answer is lost",
	Sees:     "503 or no answer, although the request may have been executed",
	Holds:    "after a cut behind COMMIT, a retry gets the first answer, or \"previous failed\" if nothing was committed",
	On:       anyLink,
	Injector: onPath(func(Spec) wire.Link { return wire.Link{State: wire.ResetBusy} }),
}
