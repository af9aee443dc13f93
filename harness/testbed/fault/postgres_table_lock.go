package fault

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"time"

	"github.com/jackc/pgx/v5"
)

// postgresTableLock locks a table as a slow migration does: every other statement on it waits, without an error. On the key table this is an outage
// of the key store alone.
var postgresTableLock = Kind{
	Name:  "postgres-table-lock",
	Story: "a session locks a table (ACCESS EXCLUSIVE) until the fault ends: every statement on this table waits",
	Sees:  "503 after the deadline; while the table of keys is locked, endpoints that do not need it continue without recognising duplicates",
	Holds: "endpoints that move money execute nothing; requests that have waited do not place an order twice afterwards",
	Total: true,
	On:    []Target{Table},
	Check: func(s Spec) error {
		if s.Table != "" && !tableForm.MatchString(s.Table) {
			return fmt.Errorf("table: %q is not lower-case letters, digits and underscores", s.Table)
		}
		return checkDatabaseFault(s)
	},
	Injector: func(s Spec, w System) (Injector, error) {
		if w.Database == "" {
			return nil, errors.New("table: this subject's database cannot be reached")
		}
		return &tableLock{dsn: w.Database, table: s.table()}, nil
	},
}

// keyTable is the table of the key store (contract section 2).
const keyTable = "idempotency_keys"

var tableForm = regexp.MustCompile(`^[a-z_][a-z0-9_]{0,62}$`)

// table is the table to lock.
func (s Spec) table() string {
	if s.Table == "" {
		return keyTable
	}
	return s.Table
}

// describeLock names the locked table. It begins with the path that is blocked by the lock: the checks read that.
func (s Spec) describeLock() string {
	if s.table() == keyTable {
		return fmt.Sprintf("%s (table %s)", Store, keyTable)
	}
	return fmt.Sprintf("%s (table %s)", Database, s.Table)
}

// tableLock is a transaction that does nothing but hold its lock.
type tableLock struct {
	dsn, table string
	conn       *pgx.Conn
	waited     int64
}

const (
	// The timeout bounds the wait for the lock: all later statements on the table queue behind it.
	lockTableSQL = `SET LOCAL lock_timeout = '%dms'; LOCK TABLE %s IN ACCESS EXCLUSIVE MODE`
	waitingSQL   = `SELECT count(*) FROM pg_locks WHERE NOT granted AND relation = $1::regclass`
)

const lockWithin = 10 * time.Second

// Inject implements Injector.
func (l *tableLock) Inject(ctx context.Context) (err error) {
	if l.conn, err = pgx.Connect(ctx, l.dsn); err != nil {
		return fmt.Errorf("reach the database: %w", err)
	}
	if _, err := l.conn.Exec(ctx, "BEGIN"); err != nil {
		return fmt.Errorf("begin the transaction that locks: %w", err)
	}
	sql := fmt.Sprintf(lockTableSQL, lockWithin.Milliseconds(), pgx.Identifier{l.table}.Sanitize())
	if _, err := l.conn.Exec(ctx, sql); err != nil {
		return fmt.Errorf("lock table %s: %w", l.table, err)
	}
	return nil
}

// Heal implements Injector. Closing the session also releases the lock.
func (l *tableLock) Heal(ctx context.Context) error {
	if l.conn == nil || l.conn.IsClosed() {
		return nil
	}
	err := l.conn.QueryRow(ctx, waitingSQL, l.table).Scan(&l.waited)
	_, rollback := l.conn.Exec(ctx, "ROLLBACK")
	if err = errors.Join(err, rollback, l.conn.Close(ctx)); err != nil {
		return fmt.Errorf("unlock table %s: %w", l.table, err)
	}
	return nil
}

// Hits implements Injector: sessions that waited for the table when healing began.
func (l *tableLock) Hits() int64 { return l.waited }
