package fault

import "github.com/idemstorm/idemstorm/harness/wire"

// hang drops packets silently, as a broken switch does.
var hang = Kind{
	Name:     "path-hang",
	Story:    "all data is lost in both directions; connections stay open and silent",
	Sees:     "503 after the server's own deadline, never later",
	Holds:    "every request has a time limit; endpoints that move money execute nothing; the pools work again as soon as data arrives",
	Total:    true,
	On:       anyLink,
	Injector: onPath(func(Spec) wire.Link { return wire.Link{State: wire.Hang} }),
}
