package fault

import (
	"context"
	"errors"
)

// pgbouncerKill is a crash of the connection pooler. The database server keeps running, but no client can reach it.
var pgbouncerKill = Kind{
	Name:  "pgbouncer-kill",
	Story: "PgBouncer is killed, with every connection through it, and started again when the fault ends",
	Sees:  "503 until it is back; connections reset",
	Holds: "an order is complete or absent; no confirmed order is lost",
	Total: true,
	On:    []Target{Pooler},
	Check: checkDatabaseFault,
	Injector: func(_ Spec, w System) (Injector, error) {
		if w.Bouncer == nil {
			return nil, errors.New("pgbouncer: this run has none; set subject.pgbouncer: true")
		}
		return &service{stop: func(context.Context) error { return w.Bouncer.Kill() }, start: w.Bouncer.Start}, nil
	},
}
