package pgstore

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// blockersSQL finds the backends that each given backend waits for. It shows only heavyweight locks; a backend that
// sleeps or computes waits for none.
const blockersSQL = `SELECT pid, pg_blocking_pids(pid) FROM unnest($1::int[]) AS pid`

// waitingSQL counts the sessions that wait for a lock.
const waitingSQL = `SELECT count(*) FROM pg_stat_activity
WHERE datname = current_database() AND backend_type = 'client backend' AND wait_event_type = 'Lock'`

const whoIsBlocked = "ask which sessions are blocked"

// Blockers implements step.LockWatcher.
func (s *Store) Blockers(ctx context.Context, pids []int32) (map[int32][]int32, error) {
	out := map[int32][]int32{}
	return out, s.ask(ctx, whoIsBlocked, func(conn *pgx.Conn) error {
		var pid int32
		var by []int32
		rows, _ := conn.Query(ctx, blockersSQL, pids) // the rows have the error
		_, err := pgx.ForEachRow(rows, []any{&pid, &by}, func() error {
			out[pid], by = by, nil
			return nil
		})
		return err
	})
}

// Waiting implements step.LockWatcher.
func (s *Store) Waiting(ctx context.Context) (n int, err error) {
	err = s.ask(ctx, whoIsBlocked, func(conn *pgx.Conn) error { return conn.QueryRow(ctx, waitingSQL).Scan(&n) })
	return n, err
}

// ask uses a connection of its own. After a crash of the database it connects again.
func (s *Store) ask(ctx context.Context, what string, question func(*pgx.Conn) error) (err error) {
	s.asking.Lock()
	defer s.asking.Unlock()
	if s.conn == nil || s.conn.IsClosed() {
		if s.conn, err = pgx.Connect(ctx, s.options.DSN); err != nil {
			return fmt.Errorf("watch the database: %w", err)
		}
	}
	if err := question(s.conn); err != nil {
		return fmt.Errorf("%s: %w", what, err)
	}
	return nil
}

// Disconnect closes the connection that asks for locks. The next question opens a new one.
func (s *Store) Disconnect(ctx context.Context) {
	s.asking.Lock()
	defer s.asking.Unlock()
	if s.conn != nil {
		_ = s.conn.Close(ctx) // the database may have stopped
	}
}
