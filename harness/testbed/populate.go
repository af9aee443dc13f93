package testbed

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
	"github.com/idemstorm/idemstorm/harness/target"
	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
)

// tokensLast is how long the users of a seed are used again. Their tokens may expire.
const tokensLast = 5 * time.Minute

// migrateAndSeed creates the tables and the users.
func (b *Testbed) migrateAndSeed(ctx context.Context) (target.Accounts, error) {
	if state := b.options.recorded; state != nil {
		return b.Target.ListedAccounts(), b.restore(ctx, state)
	}
	seed := b.Target.Seed.Command
	if len(seed) == 0 {
		return b.migrate(ctx)
	}
	p, name := b.options.Population, strings.Join(seed, " ")
	name = strings.NewReplacer(
		"{{users}}", fmt.Sprint(p.Users), "{{positions}}", fmt.Sprint(p.Positions), "{{cash}}", p.Cash, "{{seed}}", fmt.Sprint(p.Seed),
	).Replace(name)
	return b.fill(ctx, filling{name: "seed " + name, lasts: tokensLast, run: func(ctx context.Context) (target.Accounts, error) {
		if _, err := b.migrate(ctx); err != nil {
			return target.Accounts{}, err
		}
		only := b.Target
		only.Schema = target.Schema{}
		return b.runCommands(ctx, only)
	}})
}

// createTables runs the schema, and returns the users that the target file lists.
func (b *Testbed) createTables(ctx context.Context) (target.Accounts, error) {
	binDir := b.binDirOf(b.SQLStore())
	if len(b.Target.Schema.Command) == 0 {
		return b.Target.ListedAccounts(), b.Target.LoadSchema(ctx, b.addresses, binDir)
	}
	only := b.Target
	only.Seed, only.Schema.Compose = target.Command{}, ""
	_, err := b.fill(ctx, filling{name: "schema", run: func(ctx context.Context) (target.Accounts, error) {
		if err := b.Target.LoadSchema(ctx, b.addresses, binDir); err != nil { // the init scripts
			return target.Accounts{}, err
		}
		accounts, err := b.runCommands(ctx, only)
		b.tableless = err == nil && b.guard != nil && b.lacksTables(ctx)
		return accounts, err
	}})
	return b.Target.ListedAccounts(), err
}

// runCommands runs schema.command and seed.command. They reach PostgreSQL through a proxy, because they may insist on
// TLS like the service.
func (b *Testbed) runCommands(ctx context.Context, t target.Target) (accounts target.Accounts, err error) {
	addresses := b.addresses
	if b.Database.Addr != "" {
		proxy, failed := pgwire.Listen(pgwire.Options{Upstream: b.Database.Addr})
		if failed != nil {
			return accounts, failed
		}
		defer func() { err = errors.Join(err, proxy.Close()) }()
		if addresses.Database, err = postgres.ProxyDSN(b.Database.DSN, proxy.Addr()); err != nil {
			return accounts, err
		}
	}
	return t.Prepare(ctx, addresses, b.options.Population, b.execute(ctx))
}

// execute returns a function that runs SQL in the target's database.
func (b *Testbed) execute(ctx context.Context) func(sql string) error {
	return func(sql string) error {
		to, err := b.needSQLStore(ctx)
		if err != nil {
			return err
		}
		database := store.As[store.Executor](to)
		if database == nil {
			return errors.New("the service has no database")
		}
		return database.Execute(ctx, sql)
	}
}
