package fault

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
)

// postgresRestart is a restart for maintenance.
var postgresRestart = Kind{
	Name:     "postgres-restart",
	Story:    "the database server is shut down properly, and started again when the fault ends",
	Sees:     "503 until it is back; sessions are closed properly",
	Holds:    "closed sessions are not used again; every confirmed order is there",
	Total:    true,
	On:       onlyPostgres,
	Injector: onPostgres(func(ctx context.Context, c *postgres.Cluster) error { return c.Shutdown(ctx) }, restartPostgres),
}
