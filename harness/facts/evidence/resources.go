package evidence

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/prometheus/common/model"
)

// Resources is what the servers held at one moment.
type Resources struct {
	At       time.Time        `json:"at"`
	Replicas []Held           `json:"replicas"`           // in order
	Sessions map[string]int64 `json:"sessions,omitempty"` // in the database, by application_name; nil if the query failed
}

// Held is what one server process held, by its own metrics. A figure that it does not publish is -1; a pool that it does not publish is absent.
type Held struct {
	Goroutines  int64           `json:"goroutines"`
	Descriptors int64           `json:"descriptors"` // open files and sockets
	Memory      int64           `json:"memory"`      // resident, in bytes
	Pools       map[string]Pool `json:"pools,omitempty"`
	Redis       Pool            `json:"redis,omitzero"` // connections to Redis, which are no database sessions
}

// Pool is one pool of database connections.
type Pool struct {
	Open     int64 `json:"open"`            // connections open or being opened
	Acquired int64 `json:"acquired"`        // those in use
	Limit    int64 `json:"limit,omitempty"` // the greatest size; 0 if it is not published
}

// PoolSize is how many connections the pools have open for an application_name, which ends with the pool's name.
func (r *Resources) PoolSize(application string) (n int64) {
	for _, held := range r.Replicas {
		for name, pool := range held.Pools {
			if strings.HasSuffix(application, "-"+name) {
				n += pool.Open
			}
		}
	}
	return n
}

// HasAllSessions says whether the database has a session for every connection of the pools. It is false while one is being opened.
func (r *Resources) HasAllSessions() bool {
	open, sessions := int64(0), int64(0)
	for _, held := range r.Replicas {
		for _, pool := range held.Pools {
			open += pool.Open
		}
	}
	for _, n := range r.Sessions {
		sessions += n
	}
	return sessions >= open
}

// The metrics that a server may publish: those of Prometheus's own collectors, and those of the bundled server's pools, with the label "pool".
const (
	metricGoroutines  = "go_goroutines"
	metricDescriptors = "process_open_fds"
	metricMemory      = "process_resident_memory_bytes"
	metricOpen        = "db_pool_connections"
	metricAcquired    = "db_pool_acquired"
	metricLimit       = "db_pool_limit"
	metricRedisOpen   = "redis_pool_connections"
	metricRedisLimit  = "redis_pool_limit"
)

// sessionCounts ignores connections without a name: they do not belong to the servers.
const sessionCounts = `
SELECT application_name, count(*)
FROM pg_stat_activity
WHERE datname = current_database() AND backend_type = 'client backend' AND application_name <> ''
GROUP BY application_name`

// ReadResources reads the metrics of every replica and the sessions of the database at dsn. It returns an error if a replica does not answer, but not
// if the database does not.
func ReadResources(ctx context.Context, urls []string, dsn string) (Resources, error) {
	r := Resources{At: time.Now()}
	for _, address := range urls {
		held, err := ReadHeld(ctx, address)
		if err != nil {
			return r, err
		}
		r.Replicas = append(r.Replicas, held)
	}
	if dsn == "" { // there is no PostgreSQL of the test
		return r, nil
	}
	sessions, err := readSessions(ctx, dsn)
	if err == nil {
		r.Sessions = sessions
	}
	return r, nil
}

// ReadHeld reads the metrics of one server. A URL without a path means its /metrics.
func ReadHeld(ctx context.Context, address string) (Held, error) {
	h := Held{Goroutines: -1, Descriptors: -1, Memory: -1, Pools: map[string]Pool{}}
	samples, err := scrape(ctx, address)
	if err != nil {
		return h, fmt.Errorf("scrape resources: %w", err)
	}
	for _, s := range samples {
		h.add(s)
	}
	return h, nil
}

func (h *Held) add(s *model.Sample) {
	n, name := int64(s.Value), string(s.Metric["pool"])
	pool := h.Pools[name]
	switch s.Metric[model.MetricNameLabel] {
	case metricGoroutines:
		h.Goroutines = n
	case metricDescriptors:
		h.Descriptors = n
	case metricMemory:
		h.Memory = n
	case metricOpen:
		pool.Open = n
	case metricAcquired:
		pool.Acquired = n
	case metricLimit:
		pool.Limit = n
	case metricRedisOpen:
		h.Redis.Open = n
	case metricRedisLimit:
		h.Redis.Limit = n
	}
	if name != "" {
		h.Pools[name] = pool
	}
}

// ReadDeadlocks returns how many deadlocks PostgreSQL has ended in a database. The sessions that met them must be closed: only then the number is complete.
func ReadDeadlocks(ctx context.Context, dsn string) (n int64, err error) {
	err = snapshot(ctx, dsn, func(tx pgx.Tx) error {
		return tx.QueryRow(ctx, `SELECT deadlocks FROM pg_stat_database WHERE datname = current_database()`).Scan(&n)
	})
	return n, err
}

// ReadLeftOpen returns the last statements of transactions that have written or locked rows, and in which nothing has happened for some time.
func ReadLeftOpen(ctx context.Context, dsn string, idle time.Duration) (statements []string, err error) {
	err = snapshot(ctx, dsn, func(tx pgx.Tx) error {
		rows, err := tx.Query(ctx, `SELECT regexp_replace(query, '\s+', ' ', 'g') FROM pg_stat_activity
WHERE datname = current_database() AND state = 'idle in transaction' AND backend_xid IS NOT NULL AND state_change < now() - make_interval(secs => $1)
ORDER BY state_change LIMIT 1`, idle.Seconds())
		if err != nil {
			return err
		}
		statements, err = pgx.CollectRows(rows, pgx.RowTo[string])
		return err
	})
	return statements, err
}

func readSessions(ctx context.Context, dsn string) (map[string]int64, error) {
	conn, err := Connect(ctx, dsn)
	if err != nil {
		return nil, fmt.Errorf("count sessions: %w", err)
	}
	defer Release(ctx, conn)
	rows, err := conn.Query(ctx, sessionCounts)
	if err != nil {
		return nil, fmt.Errorf("count sessions: %w", err)
	}
	counts, name, n := map[string]int64{}, "", int64(0)
	_, err = pgx.ForEachRow(rows, []any{&name, &n}, func() error { counts[name] = n; return nil })
	return counts, err
}
