package pgstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/capture"
	"github.com/idemstorm/idemstorm/harness/store/notify"
)

// postgresServer captures the database of a service, and with Options.Whole the others beside it.
type postgresServer struct {
	options capture.Options
	whole   bool
	main    *postgresDatabase
	others  map[uint32]*postgresDatabase
	begun   bool
}

// postgresDatabase is one database. It is read from its log, or with ReadOnly by comparison.
type postgresDatabase struct {
	config *pgx.ConnConfig
	conn   *pgx.Conn
	prefix string // of the names of its tables
	schema string // if the run owns only this schema in a database of the user; "" otherwise

	uses     *notify.Uses
	triggers *triggerUse
	unseen   func(what string)

	log           postgresLog
	notifications notifications
	compared      map[string]comparedTable
}

// Capture implements capture.Source.
func (s *Store) Capture(o capture.Options) (capture.Reader, error) {
	config, err := pgx.ParseConfig(s.options.DSN)
	if err != nil {
		return nil, err
	}
	if o.ReadOnly { // the address may be that of a pooler, which keeps no prepared statements and no settings
		config.DefaultQueryExecMode = pgx.QueryExecModeExec
	}
	config.RuntimeParams["client_encoding"] = "UTF8"
	main := &postgresDatabase{config: config, uses: cmp.Or(s.options.Notifies, new(notify.Uses)), triggers: &s.triggers, unseen: o.Unseen}
	server := &postgresServer{options: o, whole: s.options.Whole, main: main, others: map[uint32]*postgresDatabase{}}
	return &listener{server: server}, nil
}

func (s *postgresServer) databases() []*postgresDatabase {
	all := []*postgresDatabase{s.main}
	for _, id := range slices.Sorted(maps.Keys(s.others)) {
		all = append(all, s.others[id])
	}
	return all
}

func (s *postgresServer) Read(ctx context.Context) (changes []effect.Change, err error) {
	if s.whole {
		if err := s.use(ctx, s.main, func() error { return s.findOthers(ctx) }); err != nil {
			return nil, err
		}
	}
	for _, d := range s.databases() {
		read := d.readLog
		if s.options.ReadOnly {
			read = d.compare
		}
		if err := s.use(ctx, d, func() error {
			found, err := read(ctx, s.begun)
			changes = append(changes, found...)
			return err
		}); err != nil {
			return changes, err
		}
	}
	s.begun = true
	s.main.triggers.logged.Store(!s.options.ReadOnly)
	return changes, nil
}

func (s *postgresServer) findOthers(ctx context.Context) error {
	rows, _ := s.main.conn.Query(ctx, `SELECT oid, datname::text FROM pg_database
		WHERE datallowconn AND NOT datistemplate AND datname <> current_database()`)
	var id uint32
	var name string
	now := map[uint32]*postgresDatabase{}
	if _, err := pgx.ForEachRow(rows, []any{&id, &name}, func() error {
		if now[id] = s.others[id]; now[id] == nil {
			now[id] = &postgresDatabase{
				config: s.main.config.Copy(), prefix: name + ".", uses: s.main.uses, triggers: s.main.triggers, unseen: s.main.unseen,
			}
			now[id].config.Database = name
		}
		return nil
	}); err != nil {
		return err
	}
	for id, d := range s.others {
		if now[id] == nil {
			d.disconnect(ctx)
		}
	}
	s.others = now
	return nil
}

// use runs f with a connection to d. If a fault has ended the last one, f runs again with a new one.
func (s *postgresServer) use(ctx context.Context, d *postgresDatabase, f func() error) (err error) {
	if d.conn != nil {
		if err = f(); err != nil && d.conn.IsClosed() {
			d.conn = nil
		}
	}
	if d.conn == nil {
		if err = d.connect(ctx, s.options.ReadOnly); err == nil {
			err = f()
		}
	}
	if err != nil {
		d.disconnect(ctx) // it may be inside a failed transaction
		return fmt.Errorf("PostgreSQL database %s: %w", d.config.Database, err)
	}
	return nil
}

// The log has no statistics, and must be read by its index however small it was when the query was planned.
const postgresSessionSQL = `SET enable_seqscan = off; SET jit = off; SET plan_cache_mode = force_generic_plan;
SET max_parallel_workers_per_gather = 0; SET lock_timeout = '20ms'; SET statement_timeout = 0;
SET default_transaction_isolation = 'read committed'`

// ownSchemaSQL finds the schema that postgres.CreateOnServer makes if the role may not create databases.
const ownSchemaSQL = `SELECT coalesce(substring(current_schema()::text FROM '^idemstorm_run_[0-9a-f]+$'), '')`

func (d *postgresDatabase) connect(ctx context.Context, readOnly bool) (err error) {
	d.config.OnNotification = func(_ *pgconn.PgConn, m *pgconn.Notification) {
		d.notifications.heard = append(d.notifications.heard, m)
	}
	if d.conn, err = pgx.ConnectConfig(ctx, d.config); err != nil || readOnly {
		return err
	}
	d.log.position = snapshot{}
	if _, err := d.conn.Exec(ctx, postgresSessionSQL); err != nil {
		return err
	}
	if err := d.listenAgain(ctx); err != nil {
		return err
	}
	return d.conn.QueryRow(ctx, ownSchemaSQL).Scan(&d.schema)
}

func (d *postgresDatabase) disconnect(ctx context.Context) {
	if d.conn != nil {
		_ = d.conn.Close(ctx) // the server may be gone
		d.conn = nil
	}
}

func (s *postgresServer) SkipIDs(ctx context.Context, table string, gap int) error {
	return s.useDatabasesOf(ctx, table, func(d *postgresDatabase) error { return d.skipIDs(ctx, table, gap) })
}

// useDatabasesOf calls f for each database that may have a table.
func (s *postgresServer) useDatabasesOf(ctx context.Context, table string, f func(*postgresDatabase) error) (err error) {
	for _, d := range s.databases() {
		if strings.HasPrefix(table, d.prefix) {
			err = errors.Join(err, s.use(ctx, d, func() error { return f(d) }))
		}
	}
	return err
}

func (s *postgresServer) listen(ctx context.Context, uses []notify.Use) (err error) {
	for _, d := range s.databases() {
		err = errors.Join(err, s.use(ctx, d, func() error { return d.listen(ctx, uses) }))
	}
	return err
}

func (s *postgresServer) TablesOf(ctx context.Context, sql string) (tables []string, err error) {
	err = s.use(ctx, s.main, func() error {
		return capture.WhileLocked(ctx, capture.LongPatience, isLocked, func() (err error) {
			tables, err = s.main.tablesOf(ctx, sql)
			return err
		})
	})
	return tables, err
}

func (s *postgresServer) Remove(ctx context.Context) (err error) {
	for _, d := range s.databases() {
		if d.log.installed {
			err = errors.Join(err, s.use(ctx, d, func() error { return d.uninstall(ctx) }))
		}
	}
	return err
}

func (s *postgresServer) Close(ctx context.Context) error {
	s.main.triggers.logged.Store(false)
	for _, d := range s.databases() {
		d.disconnect(ctx)
	}
	return nil
}

func isLocked(err error) bool {
	const lockNotAvailable = "55P03"
	return hasCode(err, lockNotAvailable)
}
