package fault

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
)

// postgresPause makes the database server hang: connections stay open, and nothing answers.
var postgresPause = Kind{
	Name:  "postgres-pause",
	Story: "every process of the database server is stopped (SIGSTOP), and continues when the fault ends",
	Sees:  "503 after the deadline on every endpoint",
	Holds: "every request has a time limit; nothing is executed meanwhile; a request in progress is executed once",
	Total: true,
	On:    onlyPostgres,
	Injector: onPostgres(
		func(_ context.Context, c *postgres.Cluster) error { return c.Pause() },
		func(_ context.Context, c *postgres.Cluster) error { return c.Resume() },
	),
}
