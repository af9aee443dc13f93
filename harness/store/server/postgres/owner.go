package postgres

import (
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
)

const (
	// ownerLocks is the first half of the key of every owner's advisory lock. The second half is the hash of a name.
	ownerLocks = 0x1de35709
	// relockInterval is the time between two attempts to take the lock again after its session was cut.
	relockInterval = 100 * time.Millisecond
	// relockLimit bounds one such attempt.
	relockLimit = 5 * time.Second

	tryLock = `SELECT pg_try_advisory_lock($1, $2)`
	// The session of a lock is idle during the whole run. The setting exists since PostgreSQL 14.
	stayIdle = `SELECT set_config(name, '0', false) FROM pg_settings WHERE name = 'idle_session_timeout'`
)

// ownerLock shows that the program that made a database is alive. It is an advisory lock, which everyone can see in pg_locks, in a session
// of its own, which ends with the program. If the session is cut, the program takes the lock again.
type ownerLock struct {
	dsn    string
	key    int32
	cancel context.CancelFunc
	done   chan struct{}
	once   sync.Once
}

var errLocked = errors.New("another program has a lock of the same number")

// newOwnerLock takes the lock for a name. It must do so before anything of that name exists.
func newOwnerLock(ctx context.Context, dsn, name string) (*ownerLock, error) {
	l := &ownerLock{dsn: dsn, key: lockKey(name), done: make(chan struct{})}
	conn, err := l.take(ctx)
	if err != nil {
		return nil, err
	}
	var alive context.Context
	alive, l.cancel = context.WithCancel(context.WithoutCancel(ctx))
	go l.keep(alive, conn)
	return l, nil
}

func (l *ownerLock) take(ctx context.Context) (*pgx.Conn, error) {
	conn, err := pgx.Connect(ctx, l.dsn)
	if err != nil {
		return nil, err
	}
	var taken bool
	_, err = conn.Exec(ctx, stayIdle)
	if err == nil {
		err = conn.QueryRow(ctx, tryLock, int32(ownerLocks), l.key).Scan(&taken)
	}
	if err == nil && !taken {
		err = errLocked
	}
	if err != nil {
		return nil, errors.Join(err, conn.Close(ctx))
	}
	return conn, nil
}

// keep holds the lock until release.
func (l *ownerLock) keep(alive context.Context, conn *pgx.Conn) {
	defer close(l.done)
	for alive.Err() == nil {
		if conn == nil {
			if sleep(alive, relockInterval) == nil {
				ctx, cancel := context.WithTimeout(alive, relockLimit)
				conn, _ = l.take(ctx) // nil while the server cannot be reached
				cancel()
			}
			continue
		}
		// Notifications never come. The wait ends with the session.
		if _, err := conn.WaitForNotification(alive); err != nil {
			closeSession(conn)
			conn = nil
		}
	}
	if conn != nil {
		closeSession(conn)
	}
}

// closeSession ends a session, and returns when its goroutines have ended.
func closeSession(conn *pgx.Conn) {
	ctx, cancel := context.WithTimeout(context.Background(), relockLimit)
	defer cancel()
	_ = conn.Close(ctx) // it may be broken already
	<-conn.PgConn().CleanupDone()
}

// release gives the lock back. It may be called again.
func (l *ownerLock) release() {
	l.once.Do(func() {
		l.cancel()
		<-l.done
	})
}

// lockKey is the half of a lock's key that stands for a name. If two names have the same key, the second program is refused the lock
// and creates nothing.
func lockKey(name string) int32 {
	hash := fnv.New32a()
	_, _ = fmt.Fprint(hash, name)
	return int32(hash.Sum32())
}

// sleep waits for d, or until ctx ends.
func sleep(ctx context.Context, d time.Duration) error {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
