package testbed

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/internal/store/drivers"
	pgstore "github.com/idemstorm/idemstorm/harness/internal/store/postgres"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/install"
)

// installServers gets all missing servers before the first one starts, so that one error names them all.
func installServers(ctx context.Context, o Options) error {
	user := install.User{Tell: func(line string) { warn(ctx, line) }}
	if o.Database != nil || o.Postgres == nil || o.Postgres.dsn != "" {
		return install.Get(ctx, user, drivers.Servers(o.Target, "", pgstore.Driver.Name)...)
	}
	return install.Get(ctx, user, drivers.Servers(o.Target, o.Postgres.own.BinDir)...)
}
