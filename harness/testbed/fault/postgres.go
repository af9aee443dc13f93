package fault

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
)

var onlyPostgres = []Target{Postgres}

// onPostgres makes the injector of a kind that stops the database server, and with it the databases of every replica.
func onPostgres(stop, start func(context.Context, *postgres.Cluster) error) func(Spec, System) (Injector, error) {
	return func(_ Spec, w System) (Injector, error) {
		if w.Postgres == nil {
			return nil, errNotOurs
		}
		return &service{
			stop:  func(ctx context.Context) error { return stop(ctx, w.Postgres) },
			start: func(ctx context.Context) error { return start(ctx, w.Postgres) },
		}, nil
	}
}

func restartPostgres(ctx context.Context, c *postgres.Cluster) error { return c.Restart(ctx) }
