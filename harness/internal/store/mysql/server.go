package mysqlstore

import (
	"context"
	"database/sql"
	"errors"

	"github.com/idemstorm/idemstorm/harness/internal/store"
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

const anyTableSQL = `SELECT count(*) FROM information_schema.tables
WHERE table_schema NOT IN ('information_schema', 'mysql', 'performance_schema', 'sys')`

// LacksTables implements store.Executor. It leaves no connection to the server.
func (s *Store) LacksTables(ctx context.Context) bool {
	db, err := sql.Open("mysql", s.dsn)
	if err != nil {
		return false
	}
	defer db.Close()
	var tables int
	return db.QueryRowContext(ctx, anyTableSQL).Scan(&tables) == nil && tables == 0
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
