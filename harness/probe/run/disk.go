package run

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
)

// The disk is timed by writes like those of a commit: one block of PostgreSQL at a time, until one of the limits is reached.
const (
	syncBlock  = 8 << 10
	syncMost   = 50
	syncWithin = 250 * time.Millisecond
)

const dataDirectory = `SELECT current_setting('data_directory')`

// disk says how long one synchronised write takes in the server's data directory: no commit is faster.
func disk(ctx context.Context, conn *pgx.Conn, ours bool) string {
	if !ours {
		return "not measured: the server is not ours"
	}
	var dir string
	if err := conn.QueryRow(ctx, dataDirectory).Scan(&dir); err != nil {
		return "not measured: " + err.Error()
	}
	took, err := timeWrites(dir)
	if err != nil {
		return "not measured: " + err.Error()
	}
	slices.Sort(took)
	n := len(took)
	return fmt.Sprintf("fdatasync of 8 kB in the data directory: median %v, slowest %v, of %d", round(took[(n-1)/2]), round(took[n-1]), n)
}

func round(d time.Duration) time.Duration {
	return d.Round(max(time.Microsecond, d/1000).Truncate(time.Microsecond))
}

// timeWrites writes blocks to a file of its own in dir and removes it. At least one is timed.
func timeWrites(dir string) (took []time.Duration, err error) {
	f, err := os.CreateTemp(dir, "idemstorm-fsync-*")
	if err != nil {
		return nil, fmt.Errorf("write beside the server's data: %w", err)
	}
	defer func() { err = errors.Join(err, f.Close(), os.Remove(f.Name())) }()
	block := make([]byte, syncBlock)
	for began := time.Now(); len(took) == 0 || (len(took) < syncMost && time.Since(began) < syncWithin); {
		start := time.Now()
		if _, err := f.Write(block); err != nil {
			return nil, err
		}
		if err := syncData(f); err != nil {
			return nil, fmt.Errorf("fdatasync: %w", err)
		}
		took = append(took, time.Since(start))
	}
	return took, nil
}
