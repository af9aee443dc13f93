package mysqlstore

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/go-sql-driver/mysql"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// mysqlServer captures MySQL or MariaDB. It reads the binary log, and compares the tables that the log does not show.
// Triggers would change the insert id that the service gets.
type mysqlServer struct {
	db       *sql.DB
	options  capture.Options
	whole    bool
	database string
	mariaDB  bool
	begun    bool
	listings int // of the tables so far; each statement that may define something brings one

	log       *logReader             // nil if all tables are compared
	tables    map[string]*mysqlTable // by name
	referring map[string][]*cascade  // by the table that they refer to
	prepared  map[string][]write     // XA transactions that the log has without their end
}

// Capture implements capture.Source.
func (s *Store) Capture(o capture.Options) (capture.Reader, error) {
	config, err := mysql.ParseDSN(s.dsn)
	if err != nil {
		return nil, err
	}
	// This sql_mode turns no warning into an error. MySQL raises the timeout to one second.
	config.Params = map[string]string{"sql_mode": "''", "lock_wait_timeout": "0", "autocommit": "1"}
	config.MultiStatements, config.InterpolateParams, config.Logger = false, true, &mysql.NopLogger{}
	connector, err := mysql.NewConnector(config)
	if err != nil {
		return nil, err
	}
	return &mysqlServer{
		db: sql.OpenDB(connector), options: o, whole: s.whole, database: config.DBName,
		prepared: map[string][]write{},
	}, nil
}

func (s *mysqlServer) Read(ctx context.Context) (changes []effect.Change, err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("MySQL database %s: %w", s.database, err)
		}
	}()
	if !s.begun {
		if err := s.findLog(ctx); err != nil {
			return nil, err
		}
	}
	if s.log != nil {
		if changes, err = s.readLog(ctx); err != nil {
			return nil, err
		}
	}
	if s.log == nil || !s.begun {
		if err := s.followTables(ctx); err != nil {
			return changes, err
		}
	}
	if changes, err = s.appendCompared(ctx, changes); err == nil {
		s.begun = true
	}
	return changes, err
}

// findLog chooses the binary log if it has whole rows with the names of their columns.
func (s *mysqlServer) findLog(ctx context.Context) error {
	is := map[string]string{}
	err := eachRow(ctx, s.db, `SHOW GLOBAL VARIABLES WHERE variable_name IN
		('version', 'log_bin_basename', 'binlog_format', 'binlog_row_image', 'binlog_row_metadata')`, func(v []string) error {
		is[v[0]] = v[1]
		return nil
	})
	s.mariaDB = strings.Contains(is["version"], "MariaDB")
	complete := is["binlog_format"] == "ROW" && is["binlog_row_image"] == "FULL" && is["binlog_row_metadata"] == "FULL"
	if path := is["log_bin_basename"]; path != "" && complete && !s.options.ReadOnly {
		s.log = &logReader{folder: filepath.Dir(path)}
	}
	return err
}

// followTables lists the tables, and decides which are compared.
func (s *mysqlServer) followTables(ctx context.Context) error {
	tables, err := s.listTables(ctx)
	if err != nil {
		return err
	}
	for name, t := range tables {
		switch known := s.tables[name]; {
		case t.sequence:
		case known != nil:
			t.rows = known.rows
		case s.log == nil || t.versioned: // the log mixes the rows of such a table with their history
			t.rows = capture.RowSet{}
		}
	}
	if s.log != nil {
		if err := s.followCascades(ctx, tables); err != nil {
			return err
		}
	}
	s.tables = tables
	s.listings++
	return nil
}

// appendCompared reads the compared tables in one snapshot.
func (s *mysqlServer) appendCompared(ctx context.Context, changes []effect.Change) ([]effect.Change, error) {
	var names []string
	for name, t := range s.tables {
		if t.rows != nil {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return changes, nil
	}
	slices.Sort(names)
	tx, err := s.db.BeginTx(ctx, &sql.TxOptions{Isolation: sql.LevelRepeatableRead, ReadOnly: true})
	if err != nil {
		return changes, err
	}
	defer func() { _ = tx.Rollback() }() // it has changed nothing
	for _, name := range names {
		t := s.tables[name]
		now, err := t.readRows(ctx, tx)
		if err != nil {
			return changes, err
		}
		if s.begun {
			changes = t.AppendDifference(changes, t.rows, now)
		}
		t.rows = now
	}
	return changes, nil
}

// remove has nothing to remove, and a running server cannot turn its log off.
func (s *mysqlServer) Remove(context.Context) error { return nil }

func (s *mysqlServer) Close(context.Context) error { return s.db.Close() }

type querier interface {
	QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error)
}

// eachRow calls visit with the values of each row of a query. NULL is "".
func eachRow(ctx context.Context, q querier, query string, visit func([]string) error, args ...any) error {
	rows, err := q.QueryContext(ctx, query, args...)
	if err != nil {
		return err
	}
	defer rows.Close()
	columns, err := rows.Columns()
	if err != nil {
		return err
	}
	values, into := make([]sql.NullString, len(columns)), make([]any, len(columns))
	for i := range values {
		into[i] = &values[i]
	}
	for texts := make([]string, len(columns)); rows.Next(); {
		if err := rows.Scan(into...); err != nil {
			return err
		}
		for i, value := range values {
			texts[i] = value.String
		}
		if err := visit(texts); err != nil {
			return err
		}
	}
	return rows.Err()
}

const mysqlLockTimeout = 1205

func isLocked(err error) bool {
	return errors.Is(err, &mysql.MySQLError{Number: mysqlLockTimeout})
}

// quoted writes a name and those that qualify it.
func quoted(parts ...string) string {
	var out []string
	for _, part := range parts {
		out = append(out, "`"+strings.ReplaceAll(part, "`", "``")+"`")
	}
	return strings.Join(out, ".")
}
