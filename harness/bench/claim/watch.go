package claim

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
)

// watch reads the counters of the database and of the server's pools before and after the race, and samples lock waits during it. The load generator
// calls it at both moments and waits for it.
type watch struct {
	ctx    context.Context
	load   *load
	racing bool
	before counts
	spent  counts
	locks  *sampler
	err    error
}

// counts are counters that only grow. Each can be missing.
type counts struct {
	statements, wal                int64
	pool                           evidence.PoolWaits
	hasStatements, hasWAL, hasPool bool
}

// Phase implements loadgen.Progress.
func (w *watch) Phase(name string, _ int64) {
	if w.racing = name == race; !w.racing {
		return
	}
	var err error
	if w.before, err = w.load.counts(w.ctx); err == nil {
		w.locks, err = startSampler(w.ctx, w.load.db.Database.DSN)
	}
	w.err = errors.Join(w.err, err)
}

// Add implements loadgen.Progress.
func (w *watch) Add(int64) {}

// Done implements loadgen.Progress.
func (w *watch) Done() {
	if !w.racing || w.locks == nil {
		return
	}
	w.locks.took = time.Since(w.locks.begun)
	w.locks.cancel()
	<-w.locks.done
	w.err = errors.Join(w.err, w.locks.err, w.locks.conn.Close(context.Background()))
	after, err := w.load.counts(w.ctx)
	w.err = errors.Join(w.err, err)
	w.spent = counts{
		statements: after.statements - w.before.statements, hasStatements: after.hasStatements,
		wal: after.wal - w.before.wal, hasWAL: after.hasWAL && w.before.hasWAL,
		pool:    evidence.PoolWaits{Count: after.pool.Count - w.before.pool.Count, Time: after.pool.Time - w.before.pool.Time},
		hasPool: after.hasPool && w.before.hasPool,
	}
}

// perRequest is the cost of one request; nil where it is not known.
func (w *watch) perRequest(requests int64) (p bench.PerRequest) {
	if requests == 0 || w.locks == nil {
		return p
	}
	share := func(known bool, total float64) *float64 {
		if !known {
			return nil
		}
		total /= float64(requests)
		return &total
	}
	p.Statements = share(w.spent.hasStatements, float64(w.spent.statements))
	p.WAL = share(w.spent.hasWAL, float64(w.spent.wal))
	p.LockWait = share(w.locks.samples > 0, float64(w.locks.seen)/float64(max(w.locks.samples, 1))*float64(w.locks.took))
	p.PoolWait = share(w.spent.hasPool, float64(w.spent.pool.Time))
	p.PoolWaits = share(w.spent.hasPool, float64(w.spent.pool.Count))
	return p
}

const (
	// calls is the number of statements in this database, with BEGIN and COMMIT. It leaves out their texts, which PostgreSQL reads from a file.
	calls = `
		SELECT coalesce(sum(calls), 0)::bigint FROM pg_stat_statements(false)
		WHERE dbid = (SELECT oid FROM pg_database WHERE datname = current_database())`
	// written is the end of the write-ahead log, flushed or not. The other databases of the server are idle during a measurement.
	written = `SELECT (pg_current_wal_insert_lsn() - '0/0')::bigint`
)

func (l *load) counts(ctx context.Context) (c counts, err error) {
	if l.db.statements {
		if err := l.db.admin.QueryRow(ctx, calls).Scan(&c.statements); err != nil {
			return c, fmt.Errorf("read pg_stat_statements: %w", err)
		}
		c.hasStatements = true
	}
	if err := l.db.admin.QueryRow(ctx, written).Scan(&c.wal); err != nil {
		return c, fmt.Errorf("read the position of the log: %w", err)
	}
	c.hasWAL = true
	c.pool, c.hasPool, err = evidence.ReadPoolWaits(ctx, l.server.URLs()[0])
	return c, err
}

const (
	// waiting is the number of sessions of this database that wait for a lock: on a row, a transaction or an advisory lock.
	waiting     = `SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'`
	sampleEvery = 10 * time.Millisecond
)

// sampler counts at regular intervals the sessions that wait for a lock. Their average number times the length is their total waiting time.
type sampler struct {
	conn    *pgx.Conn
	cancel  context.CancelFunc
	done    chan struct{}
	begun   time.Time
	took    time.Duration
	samples int
	seen    int64
	err     error
}

func startSampler(ctx context.Context, dsn string) (*sampler, error) {
	conn, err := pgx.Connect(ctx, dsn)
	if err != nil {
		return nil, fmt.Errorf("sample lock waits: %w", err)
	}
	_, _ = conn.Exec(ctx, uncounted) // fails only where no statements are counted
	s := &sampler{conn: conn, done: make(chan struct{}), begun: time.Now()}
	ctx, s.cancel = context.WithCancel(ctx)
	go s.run(ctx)
	return s, nil
}

func (s *sampler) run(ctx context.Context) {
	defer close(s.done)
	tick := time.NewTicker(sampleEvery)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
		var n int64
		if err := s.conn.QueryRow(context.WithoutCancel(ctx), waiting).Scan(&n); err != nil {
			s.err = fmt.Errorf("sample lock waits: %w", err)
			return
		}
		s.seen += n
		s.samples++
	}
}
