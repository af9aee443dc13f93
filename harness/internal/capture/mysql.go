package capture

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/go-sql-driver/mysql"

	"github.com/idemstorm/idemstorm/harness/evidence"
	"github.com/idemstorm/idemstorm/harness/internal/effect"
)

// mysqlServer captures MySQL or MariaDB. Triggers write a log. A table that cannot get them is compared at each read.
type mysqlServer struct {
	db       *sql.DB
	options  Options
	database string
	mariaDB  bool
	begun    bool

	definitions string                 // how often tables had been defined when they were last listed
	tables      map[string]*mysqlTable // by name
	layouts     map[string]*mysqlTable // by the tag that its triggers write
	undeleted   map[string]bool        // entries of the log that were returned
}

func newMySQL(o Options) (sqlBackend, error) {
	config, err := mysql.ParseDSN(strings.TrimPrefix(o.Stores.SQL, evidence.MySQL))
	if err != nil {
		return nil, err
	}
	// A trigger keeps the sql_mode of its creator, and this one turns no warning into an error. MySQL raises the
	// timeout to one second.
	config.Params = map[string]string{"sql_mode": "''", "lock_wait_timeout": "0", "autocommit": "1"}
	config.MultiStatements, config.InterpolateParams, config.Logger = false, true, &mysql.NopLogger{}
	connector, err := mysql.NewConnector(config)
	if err != nil {
		return nil, err
	}
	return &mysqlServer{
		db: sql.OpenDB(connector), options: o, database: config.DBName,
		tables: map[string]*mysqlTable{}, layouts: map[string]*mysqlTable{}, undeleted: map[string]bool{},
	}, nil
}

func (s *mysqlServer) read(ctx context.Context) (changes []effect.Change, err error) {
	for _, step := range []func(context.Context) ([]effect.Change, error){s.followTables, s.readCommitted} {
		found, err := step(ctx)
		if changes = append(changes, found...); err != nil {
			return changes, fmt.Errorf("MySQL database %s: %w", s.database, err)
		}
	}
	s.begun = true
	return changes, nil
}

// readCommitted reads the log, and the tables without triggers, in one snapshot.
func (s *mysqlServer) readCommitted(ctx context.Context) (changes []effect.Change, err error) {
	tx, err := s.db.BeginTx(ctx, &sql.TxOptions{Isolation: sql.LevelRepeatableRead, ReadOnly: true})
	if err != nil {
		return nil, err
	}
	defer func() { _ = tx.Rollback() }() // it has changed nothing
	for _, name := range slices.Sorted(maps.Keys(s.tables)) {
		t := s.tables[name]
		if t.rows == nil {
			continue
		}
		now, err := t.readRows(ctx, tx)
		if err != nil {
			return changes, err
		}
		if s.begun {
			changes = t.appendDifference(changes, t.rows, now)
		}
		t.rows = now
	}
	if s.options.ReadOnly {
		return changes, nil
	}
	logged, err := s.readLog(ctx, tx)
	if err == nil {
		err = s.deleteReturned(ctx)
	}
	return append(changes, logged...), err
}

func (s *mysqlServer) readLog(ctx context.Context, tx *sql.Tx) (changes []effect.Change, err error) {
	var lost error
	err = eachRow(ctx, tx, "SELECT id, tag, old_row, new_row FROM "+s.log()+" ORDER BY id", func(v []string) error {
		id, t := v[0], s.layouts[v[1]]
		if s.undeleted[id] {
			return nil
		}
		if s.undeleted[id] = true; !s.begun {
			return nil
		}
		if t == nil {
			lost = errors.New("another recorder has replaced the triggers")
			return nil
		}
		before, errBefore := t.decode(v[2])
		after, errAfter := t.decode(v[3])
		switch {
		case errBefore != nil:
			lost = errBefore
		case errAfter != nil:
			lost = errAfter
		default:
			changes = t.appendWrite(changes, id, before, after)
		}
		return nil
	})
	return changes, errors.Join(err, lost)
}

// deleteReturned deletes entries by their keys. A scan would wait for those of open transactions, and lock gaps.
func (s *mysqlServer) deleteReturned(ctx context.Context) error {
	if len(s.undeleted) == 0 {
		return nil
	}
	tx, err := s.db.BeginTx(ctx, &sql.TxOptions{Isolation: sql.LevelReadCommitted})
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback() }() // does nothing after the commit
	const batch = 100
	for ids := range slices.Chunk(slices.Sorted(maps.Keys(s.undeleted)), batch) {
		const remove = "DELETE l FROM (SELECT %s AS id) AS r STRAIGHT_JOIN %s AS l FORCE INDEX (PRIMARY) ON l.id = r.id"
		if _, err := tx.ExecContext(ctx, fmt.Sprintf(remove, strings.Join(ids, " AS id UNION ALL SELECT "), s.log())); err != nil {
			return err
		}
	}
	if err = tx.Commit(); err == nil {
		s.undeleted = map[string]bool{}
	}
	return err
}

func (s *mysqlServer) close(context.Context) error { return s.db.Close() }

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

func lockedInMySQL(err error) bool {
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
