package postgres

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/base/loopback"
)

// Replication says when a primary acknowledges a commit.
type Replication string

const (
	Asynchronous Replication = "asynchronous" // once it is on the primary's disk: a failover may lose it
	Synchronous  Replication = "synchronous"  // once it is on the standby's disk too
)

// standbyName is how the primary knows its standby.
const standbyName = "standby"

// keptLog is how much log the primary keeps for a standby that was held, also after a checkpoint.
const keptLog = "256MB"

const (
	selectStreaming = `
		SELECT EXISTS (SELECT FROM pg_stat_replication
		WHERE application_name = $1 AND state = 'streaming' AND sync_state = $2)`
	selectFlushed   = `SELECT pg_current_wal_flush_lsn()::text`
	selectCaughtUp  = `SELECT EXISTS (SELECT FROM pg_stat_replication WHERE application_name = $1 AND flush_lsn >= $2::pg_lsn)`
	promote         = `SELECT pg_promote(true, $1)`
	promoteWithin   = 60 // seconds
	standbySettings = "primary_conninfo = 'host=%s port=%d user=%s password=%s sslmode=disable application_name=%s'\n"
)

// ErrNotPromoted is returned when a standby does not become a primary in time.
var ErrNotPromoted = errors.New("the standby was not promoted")

// StartStandby copies the running cluster and starts the copy as its streaming hot standby, on another port. It returns when the standby
// streams and, if synchronous, when commits wait for it. The standby is a cluster of its own: it goes on when its primary ends, and the
// caller must Stop it.
func (c *Cluster) StartStandby(ctx context.Context, mode Replication) (*Cluster, error) {
	ctx, cancel := bounded(ctx)
	defer cancel()
	dir, err := newFolder(filepath.Dir(c.folder.path), c.account)
	if err != nil {
		return nil, err
	}
	s := &Cluster{
		binDir: c.binDir, account: c.account, folder: dir, settings: maps.Clone(c.settings), log: newTail(nil), password: c.password,
	}
	if err := s.follow(ctx, c, mode); err != nil {
		return nil, errors.Join(fmt.Errorf("start a standby: %w", err), s.Stop())
	}
	return s, nil
}

// follow makes s the standby of primary.
func (s *Cluster) follow(ctx context.Context, primary *Cluster, mode Replication) error {
	if err := primary.AlterSystem(ctx, map[string]string{"wal_keep_size": keptLog}); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	var err error
	if s.watchdog, err = startWatchdog(s.folder.path); err != nil {
		return err
	}
	if err := primary.backUp(ctx, s.folder.data()); err != nil {
		return err
	}
	// This overwrites the primary's settings by ALTER SYSTEM, so that a promoted standby waits for no other. The password is in a file and
	// not among the arguments, which every user of the machine can read.
	settings := fmt.Sprintf(standbySettings, loopback.Host, primary.port, Superuser, s.password, standbyName)
	if err := s.account.writeFile(filepath.Join(s.folder.data(), "postgresql.auto.conf"), strings.NewReader(settings)); err != nil {
		return err
	}
	if err := s.account.writeFile(filepath.Join(s.folder.data(), "standby.signal"), strings.NewReader("")); err != nil {
		return err
	}
	if err := s.runOnFreePort(ctx); err != nil {
		return err
	}

	state := "async"
	if mode == Synchronous {
		state = "sync"
		if err := primary.AlterSystem(ctx, map[string]string{"synchronous_standby_names": standbyName}); err != nil {
			return err
		}
	}
	return primary.withConnection(ctx, func(conn *pgx.Conn) error {
		return waitFor(ctx, conn, selectStreaming, standbyName, state)
	})
}

// AwaitReplication returns when every commit that the cluster has acknowledged so far is on the standby's disk.
func (c *Cluster) AwaitReplication(ctx context.Context) error {
	ctx, cancel := bounded(ctx)
	defer cancel()
	err := c.withConnection(ctx, func(conn *pgx.Conn) error {
		var flushed string
		if err := conn.QueryRow(ctx, selectFlushed).Scan(&flushed); err != nil {
			return err
		}
		return waitFor(ctx, conn, selectCaughtUp, standbyName, flushed)
	})
	if err != nil {
		return fmt.Errorf("wait for the standby: %w", err)
	}
	return nil
}

// Promote makes a standby a primary, and returns when it accepts writes.
func (c *Cluster) Promote(ctx context.Context) error {
	ctx, cancel := bounded(ctx)
	defer cancel()
	done := false
	err := c.withConnection(ctx, func(conn *pgx.Conn) error {
		return conn.QueryRow(ctx, promote, promoteWithin).Scan(&done)
	})
	if err != nil {
		return fmt.Errorf("promote the standby: %w", err)
	}
	if !done {
		return ErrNotPromoted
	}
	return nil
}

// waitFor repeats a query until it returns true.
func waitFor(ctx context.Context, conn *pgx.Conn, query string, arguments ...any) error {
	ticker := time.NewTicker(readyInterval)
	defer ticker.Stop()
	for {
		var result bool
		if err := conn.QueryRow(ctx, query, arguments...).Scan(&result); err != nil || result {
			return err
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}
