package fault

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
)

// postgresKill is a crash of the database server, and its recovery from the write-ahead log.
var postgresKill = Kind{
	Name:     "postgres-kill",
	Story:    "every process of the database server is killed; it recovers from its log when the fault ends",
	Sees:     "503 until it has recovered; connections are reset",
	Holds:    "after the recovery, every confirmed order is there, and only once",
	Total:    true,
	On:       onlyPostgres,
	Injector: onPostgres(func(_ context.Context, c *postgres.Cluster) error { return c.Kill() }, restartPostgres),
}
