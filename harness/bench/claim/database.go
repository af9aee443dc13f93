package claim

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

const (
	users       = 2000 // as many as pgbench's script draws from
	cash        = "1000000000000.00"
	closeWithin = 30 * time.Second
)

// settings of the throwaway server. Vacuum and checkpoints run between measurements, never during one. Durability is as users have it.
var settings = map[string]string{
	"max_connections": "500", "autovacuum": "off", "checkpoint_timeout": "1h", "max_wal_size": "4GB",
	"shared_preload_libraries": "pg_stat_statements", "compute_query_id": "on",
}

// database is a database whose sessions all commit in one way. It has its tables and users, and no server of its own.
type database struct {
	*testbed.Testbed
	admin      *pgx.Conn
	statements bool // pg_stat_statements can be read
}

const (
	// commitAs applies to all sessions that begin afterwards, also to those of pgbench.
	commitAs = `DO $$ BEGIN EXECUTE format('ALTER DATABASE %%I SET synchronous_commit TO %s', current_database()); END $$`
	// uncounted keeps the statements of the benchmark itself out of pg_stat_statements.
	uncounted     = `SET pg_stat_statements.track = 'none'`
	addStatements = `CREATE EXTENSION IF NOT EXISTS pg_stat_statements`
)

// open starts PostgreSQL and creates a database for each setting of synchronous_commit. The caller closes b, also after an error.
func (b *Bench) open(ctx context.Context) (err error) {
	o := testbed.PostgresOptions{DSN: b.DSN, BinDir: b.BinDir, Settings: settings}
	if b.postgres, err = testbed.OpenPostgres(ctx, o); err != nil {
		return err
	}
	if err := b.postgres.Start(ctx); err != nil { // pg_stat_statements may not be installed
		o.Settings = maps.Clone(settings)
		o.Settings["shared_preload_libraries"] = ""
		without, again := testbed.OpenPostgres(ctx, o)
		if again != nil || without.Start(ctx) != nil {
			return err
		}
		b.postgres = without
	}
	if b.DSN != "" {
		b.result.Notes = append(b.result.Notes, "The PostgreSQL server was given: others may use it at the same time, and its autovacuum and checkpoints may run during a measurement")
	}
	b.Target.Evidence.Provider = target.Provider{} // orders are not paid, so no payment provider is needed
	b.databases = map[string]*database{}
	for _, sync := range b.Grid.SyncCommit {
		bed, err := testbed.Prepare(ctx, testbed.Options{
			Target: b.Target, Program: b.Program, Dir: b.dir, Postgres: b.postgres,
			Population: target.UserSpec{Users: users, Cash: cash, Seed: 1},
		})
		if err != nil {
			return err
		}
		db := &database{Testbed: bed}
		b.databases[sync] = db
		if db.admin, err = pgx.Connect(ctx, db.Database.DSN); err != nil {
			return fmt.Errorf("connect to the database: %w", err)
		}
		if _, err = db.admin.Exec(ctx, fmt.Sprintf(commitAs, sync)); err != nil {
			return fmt.Errorf("set synchronous_commit for all sessions of the database: %w; give a role that may create databases (CREATEDB)", err)
		}
		db.statements = !slices.ContainsFunc([]string{addStatements, uncounted, calls}, func(sql string) bool { // the extension may exist without being loaded
			_, err := db.admin.Exec(ctx, sql)
			return err != nil
		})
		const note = "Statements are not counted: pg_stat_statements is not available on this server"
		if !db.statements && !slices.Contains(b.result.Notes, note) {
			b.result.Notes = append(b.result.Notes, note)
		}
	}
	return nil
}

// close removes the databases and stops PostgreSQL, also when ctx has ended.
func (b *Bench) close(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), closeWithin)
	defer cancel()
	var errs []error
	for _, db := range b.databases {
		if db.admin != nil {
			errs = append(errs, db.admin.Close(ctx))
		}
		errs = append(errs, db.Close(ctx))
	}
	return errors.Join(append(errs, b.postgres.Close())...)
}

// insufficientPrivilege is PostgreSQL's SQLSTATE for a missing right.
const insufficientPrivilege = "42501"

// reset restores the state from which each measurement starts: empty tables and a checkpoint. The accounts stay; vacuum makes room on their pages.
func (d *database) reset(ctx context.Context) error {
	for _, sql := range []string{`TRUNCATE idempotency_keys, paper_orders, audit_log, positions`, `VACUUM (ANALYZE) accounts`} {
		if _, err := d.admin.Exec(ctx, sql); err != nil {
			return fmt.Errorf("empty the tables: %w", err)
		}
	}
	_, err := d.admin.Exec(ctx, `CHECKPOINT`)
	var refused *pgconn.PgError
	if err != nil && !(errors.As(err, &refused) && refused.Code == insufficientPrivilege) { // a given server may not permit it
		return fmt.Errorf("write a checkpoint: %w", err)
	}
	return nil
}
