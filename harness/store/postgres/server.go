package pgstore

import (
	"context"
	"errors"
	"regexp"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
)

var (
	_ store.Executor = (*Store)(nil)
	_ store.Dumper   = (*Store)(nil)
	_ store.Killer   = (*Store)(nil)
)

// Execute implements store.Executor.
func (s *Store) Execute(ctx context.Context, sql string) error {
	conn, err := pgx.Connect(ctx, s.DSN())
	if err != nil {
		return err
	}
	_, err = conn.Exec(ctx, sql, pgx.QueryExecModeSimpleProtocol)
	return errors.Join(err, conn.Close(ctx))
}

const tablesSQL = `SELECT array_agg(table_name::text) FROM information_schema.tables
WHERE table_schema NOT IN ('information_schema', 'pg_catalog', 'idemstorm_capture', 'idemstorm_snapshot')`

// LacksTables implements store.Executor.
func (s *Store) LacksTables(ctx context.Context) bool {
	names, complete := s.Tables(ctx)
	return complete && len(names) == 0
}

// Tables implements store.TableLister. It does not look into other databases of the service.
func (s *Store) Tables(ctx context.Context) (names []string, complete bool) {
	conn, err := evidence.Connect(ctx, s.DSN())
	if err != nil {
		return nil, false
	}
	defer evidence.Release(ctx, conn)
	err = conn.QueryRow(ctx, tablesSQL).Scan(&names)
	if err != nil {
		return nil, false
	}
	others, err := evidence.Stores{SQL: s.DSN(), Server: s.options.Whole}.OtherDatabaseNames(ctx)
	return names, err == nil && len(others) == 0
}

// dumpFile is the only file of a dump.
const dumpFile = "dump.sql"

var createsTable = regexp.MustCompile(`(?m)^CREATE (UNLOGGED )?TABLE `)

// Dump implements store.Dumper.
func (s *Store) Dump(ctx context.Context) (store.Dump, error) {
	o := s.options
	if o.Cluster == nil {
		return store.Dump{}, errors.New("the server of --dsn is not copied")
	}
	sql, err := postgres.DumpConfigured(ctx, o.Cluster, o.Name, o.Ours, s.configured)
	return store.Dump{Files: map[string][]byte{dumpFile: sql}, Empty: !createsTable.Match(sql)}, err
}

// Load implements store.Dumper. It fails for an extension that cannot restore its own data.
func (s *Store) Load(ctx context.Context, d store.Dump) error {
	if s.options.Cluster == nil {
		return errors.New("the server of --dsn takes no copy")
	}
	return s.options.Cluster.Restore(ctx, s.options.Name, d.Files[dumpFile])
}

// DumpsServer implements store.Dumper.
func (*Store) DumpsServer() bool { return false }

var errNotOurs = errors.New("the server of PostgreSQL is not the test's own")

// Kill implements store.Killer.
func (s *Store) Kill() error {
	if s.options.Cluster == nil {
		return errNotOurs
	}
	return s.options.Cluster.Kill()
}

// Restart implements store.Killer.
func (s *Store) Restart(ctx context.Context) error {
	if s.options.Cluster == nil {
		return errNotOurs
	}
	return s.options.Cluster.Restart(ctx)
}
