package mysqlstore

import (
	"context"
	"database/sql"
	"errors"

	"github.com/idemstorm/idemstorm/harness/store"
)

var (
	_ store.Executor = (*Store)(nil)
	_ store.Dumper   = (*Store)(nil)
)

var errNotOurs = errors.New("the server of MySQL is not the test's own")

// Execute implements store.Executor.
func (s *Store) Execute(ctx context.Context, statements string) error {
	if s.Server == nil {
		return errNotOurs
	}
	return s.Server.Execute(ctx, statements)
}

const tableNamesSQL = `SELECT table_name FROM information_schema.tables
WHERE table_schema NOT IN ('information_schema', 'mysql', 'performance_schema', 'sys')`

// LacksTables implements store.Executor.
func (s *Store) LacksTables(ctx context.Context) bool {
	names, complete := s.Tables(ctx)
	return complete && len(names) == 0
}

// Tables implements store.TableLister. It leaves no connection to the server.
func (s *Store) Tables(ctx context.Context) (names []string, complete bool) {
	db, err := sql.Open("mysql", s.dsn)
	if err != nil {
		return nil, false
	}
	defer db.Close()
	rows, err := db.QueryContext(ctx, tableNamesSQL)
	if err != nil {
		return nil, false
	}
	defer rows.Close()
	for err == nil && rows.Next() {
		var name string
		err = rows.Scan(&name)
		names = append(names, name)
	}
	return names, err == nil && rows.Err() == nil
}

// Dump implements store.Dumper.
func (s *Store) Dump(ctx context.Context) (store.Dump, error) {
	if s.Server == nil {
		return store.Dump{}, errNotOurs
	}
	files, err := s.Server.Copy(ctx)
	return store.Dump{Files: files}, err
}

// Load implements store.Dumper.
func (s *Store) Load(ctx context.Context, d store.Dump) error {
	if s.Server == nil {
		return errNotOurs
	}
	return s.Server.Restore(ctx, d.Files)
}

// DumpsServer implements store.Dumper.
func (*Store) DumpsServer() bool { return true }
