package main

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
)

const (
	takeLock    = `SELECT pg_advisory_lock(hashtextextended($1, 0))`
	releaseLock = `SELECT pg_advisory_unlock(hashtextextended($1, 0))`

	lockWithin = 10 * time.Second
)

// advisoryLock is a Locker that works across processes. Each lock is a session-level advisory lock on its own connection, so the lock of a
// process that crashes is released.
type advisoryLock struct {
	db *pgxpool.Pool

	mu   sync.Mutex
	held map[string]*pgxpool.Conn // by key
}

// newAdvisoryLock opens its own pool, so that requests which wait for a lock never take the connections that the lock's holder needs.
func newAdvisoryLock(databaseURL string) (*advisoryLock, error) {
	config, err := pgxpool.ParseConfig(databaseURL)
	if err != nil {
		return nil, fmt.Errorf("DATABASE_URL: %w", err)
	}
	config.MaxConns = 32
	db, err := pgxpool.NewWithConfig(context.Background(), config)
	if err != nil {
		return nil, err
	}
	return &advisoryLock{db: db, held: map[string]*pgxpool.Conn{}}, nil
}

// Lock waits until no other request, in any process, holds the key.
func (l *advisoryLock) Lock(key string) error {
	ctx, cancel := context.WithTimeout(context.Background(), lockWithin)
	defer cancel()
	conn, err := l.db.Acquire(ctx)
	if err != nil {
		return fmt.Errorf("connect for the lock: %w", err)
	}
	if _, err := conn.Exec(ctx, takeLock, key); err != nil {
		discard(conn) // it may have the lock
		return fmt.Errorf("take the lock: %w", err)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.held[key] = conn
	return nil
}

// Unlock releases the key.
func (l *advisoryLock) Unlock(key string) error {
	l.mu.Lock()
	conn := l.held[key]
	delete(l.held, key)
	l.mu.Unlock()
	if conn == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), lockWithin)
	defer cancel()
	if _, err := conn.Exec(ctx, releaseLock, key); err != nil {
		discard(conn)
		return fmt.Errorf("release the lock: %w", err)
	}
	conn.Release()
	return nil
}

// discard closes the connection, which releases its locks.
func discard(conn *pgxpool.Conn) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_ = conn.Hijack().Close(ctx)
}
