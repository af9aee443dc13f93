package explore

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// blockersSQL finds the backends that each given backend waits for. It shows only heavyweight locks; a backend that sleeps or computes waits for
// none.
const blockersSQL = `SELECT pid, pg_blocking_pids(pid) FROM unnest($1::int[]) AS pid`

// lockReader asks the database which sessions wait for which, over a connection of its own. After a crash of the database it connects again.
type lockReader struct {
	dsn  string
	conn *pgx.Conn
}

// blockers returns the backends that each of pids waits for.
func (w *lockReader) blockers(ctx context.Context, pids []int32) (map[int32][]int32, error) {
	if w.conn.IsClosed() {
		conn, err := pgx.Connect(ctx, w.dsn)
		if err != nil {
			return nil, fmt.Errorf("watch the database: %w", err)
		}
		w.conn = conn
	}
	out := map[int32][]int32{}
	var pid int32
	var by []int32
	rows, err := w.conn.Query(ctx, blockersSQL, pids)
	if err == nil {
		_, err = pgx.ForEachRow(rows, []any{&pid, &by}, func() error {
			out[pid] = by
			by = nil
			return nil
		})
	}
	if err != nil {
		return nil, fmt.Errorf("ask which sessions are blocked: %w", err)
	}
	return out, nil
}

func (w *lockReader) close(ctx context.Context) error { return w.conn.Close(ctx) }
