package fault

import "github.com/idemstorm/idemstorm/harness/wire"

// refuse makes the database look down: open connections are reset, and new ones are refused.
var refuse = Kind{
	Name:     "path-refuse",
	Story:    "connections are reset, and new ones are refused immediately",
	Sees:     "503 immediately on endpoints that move money; if only the key store is refused, the others continue without recognising duplicates; if the database is refused too, every endpoint answers 503",
	Holds:    "endpoints that move money execute nothing; the others continue if they can; every key can be used again afterwards",
	Total:    true,
	On:       anyLink,
	Injector: onPath(func(Spec) wire.Link { return wire.Link{State: wire.Refuse} }),
}
