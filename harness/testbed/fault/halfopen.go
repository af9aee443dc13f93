package fault

import "github.com/idemstorm/idemstorm/harness/wire"

// halfOpen forwards statements and holds the answers. It is not total: the database executes the statements.
var halfOpen = Kind{
	Name:     "path-half-open",
	Story:    "statements arrive, but the answers do not come back until the fault ends",
	Sees:     "503 after the deadline, although the statements were executed",
	Holds:    "a retry finds the order that the database has committed",
	On:       anyLink,
	Injector: onPath(func(Spec) wire.Link { return wire.Link{Down: wire.Lane{Hold: true}} }),
}
