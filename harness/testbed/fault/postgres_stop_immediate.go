package fault

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
)

// postgresStopImmediate runs pg_ctl stop -m immediate.
var postgresStopImmediate = Kind{
	Name:     "postgres-stop-immediate",
	Story:    "the database server is stopped immediately, without a checkpoint; it recovers from its log when the fault ends",
	Sees:     "503 until it has recovered; connections are reset",
	Holds:    "after the recovery, every confirmed order is there, and only once",
	Total:    true,
	On:       onlyPostgres,
	Check:    checkDatabaseFault,
	Injector: onPostgres(func(ctx context.Context, c *postgres.Cluster) error { return c.ShutdownImmediate(ctx) }, restartPostgres),
}
