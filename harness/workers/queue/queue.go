// Package queue hands tasks to other machines. The queue is River, in tables of its own in a PostgreSQL database.
//
// Every machine holds an advisory lock in that database for as long as it lives. So the tasks of one that dies are given to others at once, and nobody works
// for a coordinator that has ended.
package queue

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"math/rand/v2"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivermigrate"
)

const (
	schema = "idemstorm" // so that a team's own River is left alone
	tasks  = "tasks"     // the queue that all workers read

	fetchEvery = 5 * time.Millisecond // at most; a worker that has finished a task asks at once
	lookEvery  = 300 * time.Millisecond
	deadAfter  = 15 * time.Second // of silence, as of a process that is stopped
	noWorkers  = time.Minute      // how long a coordinator waits for the first worker, or for another
)

// member is a connection to the queue. Its lock tells the others that this program lives.
type member struct {
	id   int32
	lock *pgx.Conn
	pool *pgxpool.Pool
	stop func() // watching the lock's connection
}

// The roles are also the first halves of the advisory locks; the second is the member's id.
const (
	roleSetup int32 = 0x1de0 + iota
	roleCoordinator
	roleWorker
	roleHold // a coordinator that holds its workers
)

// join connects to the queue, and creates its tables if nobody has done so.
func join(ctx context.Context, dsn string, role int32) (_ *member, err error) {
	m := &member{id: rand.Int32N(1<<30) + 1}
	defer func() {
		if err != nil {
			m.close()
		}
	}()
	config, err := pgx.ParseConfig(dsn)
	if err != nil {
		return nil, fmt.Errorf("the queue's address: %w", err)
	}
	// The server notices within half a minute that a machine is gone.
	for name, value := range map[string]string{"tcp_keepalives_idle": "10", "tcp_keepalives_interval": "5", "tcp_keepalives_count": "3", "application_name": "idemstorm"} {
		config.RuntimeParams[name] = value
	}
	if m.lock, err = pgx.ConnectConfig(ctx, config); err != nil {
		return nil, fmt.Errorf("connect to the queue: %w", err)
	}
	if m.pool, err = pgxpool.New(ctx, dsn); err != nil {
		return nil, fmt.Errorf("connect to the queue: %w", err)
	}
	if err := m.createTables(ctx); err != nil {
		return nil, fmt.Errorf("create the queue's tables: %w", err)
	}
	if _, err := m.lock.Exec(ctx, "SELECT pg_advisory_lock($1, $2)", role, m.id); err != nil {
		return nil, fmt.Errorf("sign in at the queue: %w", err)
	}
	return m, m.deleteEndedOrders(ctx)
}

// liveSQL selects the ids of the members that have the role $1.
const liveSQL = `SELECT objid::bigint::int FROM pg_locks
	WHERE locktype = 'advisory' AND granted AND classid = $1::int::oid AND database = (SELECT oid FROM pg_database WHERE datname = current_database())`

// deleteEndedOrders deletes the tasks and answers of this member, and those of each coordinator that has died. Tasks go
// first: a worker that still has one can then add no answer.
func (m *member) deleteEndedOrders(ctx context.Context) error {
	for _, of := range []struct{ kind, coordinator string }{
		{task{}.Kind(), "args->>'coordinator'"}, {answer{}.Kind(), "split_part(queue, '-', 2)"},
	} {
		sql := fmt.Sprintf("DELETE FROM %s.river_job WHERE kind = $2 AND %s NOT IN (SELECT id::text FROM (%s) AS live (id) WHERE id <> $3)",
			schema, of.coordinator, liveSQL)
		if _, err := m.pool.Exec(ctx, sql, roleCoordinator, of.kind, m.id); err != nil {
			return fmt.Errorf("delete the ended orders from the queue: %w", err)
		}
	}
	return nil
}

func (m *member) createTables(ctx context.Context) (err error) {
	if _, err := m.lock.Exec(ctx, "SELECT pg_advisory_lock($1, 0)", roleSetup); err != nil {
		return err
	}
	defer func() {
		_, unlocked := m.lock.Exec(ctx, "SELECT pg_advisory_unlock($1, 0)", roleSetup)
		err = errors.Join(err, unlocked)
	}()
	if _, err := m.lock.Exec(ctx, "CREATE SCHEMA IF NOT EXISTS "+schema); err != nil {
		return err
	}
	migrator, err := rivermigrate.New(riverpgxv5.New(m.pool), &rivermigrate.Config{Schema: schema, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return err
	}
	_, err = migrator.Migrate(ctx, rivermigrate.DirectionUp, nil)
	return err
}

// client returns River's client for this member, which works on one queue.
func (m *member) client(queue string, workers *river.Workers) (*river.Client[pgx.Tx], error) {
	return river.NewClient(riverpgxv5.New(m.pool), &river.Config{
		ID: name(m.id), Schema: schema, Logger: slog.New(slog.DiscardHandler), Workers: workers, SkipUnknownJobCheck: true,
		Queues:        map[string]river.QueueConfig{queue: {MaxWorkers: 1}},
		FetchCooldown: fetchEvery, MaxAttempts: 1, JobTimeout: -1, RescueStuckJobsAfter: 24 * time.Hour, CompletedJobRetentionPeriod: time.Hour,
	})
}

func name(id int32) string { return fmt.Sprintf("idemstorm-%d", id) }

// liveMembers returns the ids of the members with a role.
func (m *member) liveMembers(ctx context.Context, role int32) (ids []int32, err error) {
	rows, err := m.pool.Query(ctx, liveSQL, role)
	if err != nil {
		return nil, fmt.Errorf("ask the queue who lives: %w", err)
	}
	if ids, err = pgx.CollectRows(rows, pgx.RowTo[int32]); err != nil {
		return nil, fmt.Errorf("ask the queue who lives: %w", err)
	}
	return ids, nil
}

// watch calls lost if the lock's connection ends. Then others take this program for dead.
func (m *member) watch(lost func(error)) {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		if err := m.showLife(ctx); ctx.Err() == nil {
			lost(fmt.Errorf("the connection to the queue was lost: %w", err))
		}
	}()
	m.stop = func() { cancel(); <-done }
}

// showLife uses the lock's connection until that fails. The server ends it if this program falls silent.
func (m *member) showLife(ctx context.Context) error {
	const limitSilence = "SELECT set_config(name, $1, false) FROM pg_settings WHERE name = 'idle_session_timeout'" // PostgreSQL 13 lacks it
	for {
		if _, err := m.lock.Exec(ctx, limitSilence, fmt.Sprint(deadAfter.Milliseconds())); err != nil {
			return err
		}
		waiting, cancel := context.WithTimeout(ctx, deadAfter/5)
		_, err := m.lock.WaitForNotification(waiting)
		if cancel(); ctx.Err() != nil || !errors.Is(err, context.DeadlineExceeded) {
			return err
		}
	}
}

// clock is how far the queue's clock is ahead of this machine's. It can be wrong by half the time of the quickest answer.
func (m *member) clock(ctx context.Context) (ahead time.Duration, err error) {
	quickest := time.Duration(math.MaxInt64)
	for range 5 {
		var there time.Time
		asked := time.Now()
		if err := m.pool.QueryRow(ctx, "SELECT clock_timestamp()").Scan(&there); err != nil {
			return 0, fmt.Errorf("read the queue's clock: %w", err)
		}
		if took := time.Since(asked); took < quickest {
			quickest, ahead = took, there.Sub(asked.Add(took/2).Round(0))
		}
	}
	return ahead, nil
}

func (m *member) close() {
	if m.stop != nil {
		m.stop()
	}
	if m.pool != nil {
		m.pool.Close()
	}
	if m.lock != nil {
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
		defer cancel()
		m.lock.Close(ctx) //nolint:errcheck // the server frees the lock in any case
	}
}

// task is River's job for a worker.
type task struct {
	SharedConfig
	Coordinator int32  `json:"coordinator"`
	Number      int    `json:"number"`
	Setup       packed `json:"setup"`
	Body        packed `json:"body"`
}

func (task) Kind() string { return "task" }

// answer is River's job for the coordinator.
type answer struct {
	Number int    `json:"number"`
	Body   packed `json:"body,omitempty"`
	Error  string `json:"error,omitempty"`
}

func (answer) Kind() string { return "answer" }

func answersTo(coordinator int32) string { return fmt.Sprintf("answers-%d", coordinator) }
