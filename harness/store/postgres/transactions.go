package pgstore

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/store"
)

var _ store.Inspector = (*Store)(nil)

// LeftOpen implements store.Inspector.
func (s *Store) LeftOpen(ctx context.Context, idle time.Duration) ([]string, error) {
	return evidence.ReadLeftOpen(ctx, s.DSN(), idle)
}

const openBatchSQL = `SELECT EXISTS (SELECT FROM pg_stat_activity WHERE datname = current_database() AND backend_xid IS NOT NULL
AND xact_start < now() - make_interval(secs => $1) / 2 AND state_change > now() - make_interval(secs => $1))`

// HasOpenBatch implements store.Inspector.
func (s *Store) HasOpenBatch(ctx context.Context, within time.Duration) (open bool, err error) {
	conn, err := evidence.Connect(ctx, s.DSN())
	if err != nil {
		return false, err
	}
	defer evidence.Release(ctx, conn)
	err = conn.QueryRow(ctx, openBatchSQL, within.Seconds()).Scan(&open)
	return open, err
}

// Deadlocks implements store.Inspector.
func (s *Store) Deadlocks(ctx context.Context) (int64, error) {
	return evidence.ReadDeadlocks(ctx, s.DSN())
}

// Sessions implements store.Inspector.
func (s *Store) Sessions(ctx context.Context) map[string]int64 {
	held, _ := evidence.ReadResources(ctx, nil, s.DSN()) // only its URLs can make it fail
	return held.Sessions
}

// Committer implements store.Inspector.
func (s *Store) Committer() store.Committer { return &committer{dsn: s.DSN()} }

type committer struct {
	dsn  string
	conn *pgx.Conn // nil while there is none
}

// commitSQL takes a transaction id, so that its commit waits for the disk.
const commitSQL = `SELECT txid_current()`

func (c *committer) Commit(ctx context.Context) (err error) {
	if c.conn == nil {
		if c.conn, err = pgx.Connect(ctx, c.dsn); err != nil {
			return err
		}
	}
	if _, err = c.conn.Exec(ctx, commitSQL); err != nil {
		c.Close()
	}
	return err
}

func (c *committer) Close() {
	if c.conn == nil {
		return
	}
	const timeout = 5 * time.Second
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	_ = c.conn.Close(ctx) // it may be broken already
	c.conn = nil
}
