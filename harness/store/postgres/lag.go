package pgstore

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
)

// lag says which addresses show the data of a snapshot.
type lag struct {
	snapshot  string
	addresses []string
}

// Remember implements store.Lagger. An exported snapshot lasts as long as its transaction, which holds no lock on a table.
func (s *Store) Remember(ctx context.Context) (func(...string), func(), error) {
	conn, err := pgx.Connect(ctx, s.DSN())
	if err != nil {
		return nil, nil, err
	}
	forget := func() {
		s.lag.Store(nil)
		_ = conn.Close(context.WithoutCancel(ctx)) // the server ends the transaction either way
	}
	var snapshot string
	_, err = conn.Exec(ctx, "SET idle_in_transaction_session_timeout = 0; BEGIN ISOLATION LEVEL REPEATABLE READ")
	if err == nil {
		err = conn.QueryRow(ctx, "SELECT pg_export_snapshot()").Scan(&snapshot)
	}
	if err != nil {
		forget()
		return nil, nil, err
	}
	return func(addresses ...string) { s.lag.Store(&lag{snapshot, addresses}) }, forget, nil
}

func (s *Store) earlier(c pgwire.Conn) string {
	if l := s.lag.Load(); l != nil && slices.Contains(l.addresses, c.Server) {
		return l.snapshot
	}
	return ""
}
