package testbed

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/postgres"
	"github.com/idemstorm/idemstorm/harness/target"
	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
)

// migrateAndSeed creates the tables and the users. Commands of the team reach PostgreSQL through a proxy, because they may insist on TLS like the service.
func (b *Testbed) migrateAndSeed(ctx context.Context) (accounts target.Accounts, err error) {
	addresses, binDir := b.addresses, ""
	if b.Database.Cluster != nil {
		binDir = b.Database.Cluster.BinDir()
	}
	if err := b.Target.LoadSchema(ctx, addresses, binDir); err != nil {
		return accounts, err
	}
	if t := b.Target; b.Database.Addr != "" && len(t.Schema.Command)+len(t.Seed.Command) > 0 {
		proxy, failed := pgwire.Listen(pgwire.Options{Upstream: b.Database.Addr})
		if failed != nil {
			return accounts, failed
		}
		defer func() { err = errors.Join(err, proxy.Close()) }()
		if addresses.Database, err = postgres.ProxyDSN(b.Database.DSN, proxy.Addr()); err != nil {
			return accounts, err
		}
	}
	rest := b.Target
	rest.Schema.File, rest.Schema.SQL = "", "" // loaded above
	return rest.Prepare(ctx, addresses, b.options.Population, b.execute(ctx))
}

// execute returns a function that runs SQL in the target's database.
func (b *Testbed) execute(ctx context.Context) func(sql string) error {
	return func(sql string) error {
		if b.MySQL != nil {
			return b.MySQL.Execute(ctx, sql)
		}
		conn, err := pgx.Connect(ctx, b.EvidenceDSN())
		if err != nil {
			return err
		}
		_, err = conn.Exec(ctx, sql, pgx.QueryExecModeSimpleProtocol)
		return errors.Join(err, conn.Close(ctx))
	}
}
