package postgres

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"
)

// The kinds of processes that Hold is meant for, as pg_stat_activity calls them.
const (
	WALSender = "walsender" // sends the log to a standby
	WALWriter = "walwriter" // writes the log of commits that do not wait for the disk
)

const (
	selectKind = `SELECT pid FROM pg_stat_activity WHERE backend_type = $1`
	// A process that waits for work holds no lock that others need.
	selectIdle = `SELECT COALESCE(wait_event_type = 'Activity', false) FROM pg_stat_activity WHERE pid = $1`
)

// Hold stops (SIGSTOP) every process of one kind, while the rest of the cluster goes on. It stops each one while it waits for work, so that
// no other process waits for it. Resume lets them go on. Kill, Shutdown and Stop need no Resume before.
func (c *Cluster) Hold(ctx context.Context, kind string) error {
	ctx, cancel := bounded(ctx)
	defer cancel()
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.running() {
		return ErrNotRunning
	}
	err := c.withConnection(ctx, func(conn *pgx.Conn) error {
		rows, err := conn.Query(ctx, selectKind, kind)
		if err != nil {
			return err
		}
		pids, err := pgx.CollectRows(rows, pgx.RowTo[int])
		if err != nil {
			return err
		}
		if len(pids) == 0 {
			return errors.New("there is none")
		}
		for _, pid := range pids {
			if err := c.holdIdle(ctx, conn, pid); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("hold each %s of the cluster: %w", kind, err)
	}
	return nil
}

// holdIdle stops a process. If the process was at work, holdIdle lets it go on for a moment and tries again. Resume and the watchdog always know
// what is stopped.
func (c *Cluster) holdIdle(ctx context.Context, conn *pgx.Conn, pid int) error {
	for {
		c.paused = append(c.paused, pid)
		c.watchdog.notify("paused", c.paused...)
		_ = syscall.Kill(pid, syscall.SIGSTOP)
		for !hasStopped(pid) {
			if err := ctx.Err(); err != nil {
				return fmt.Errorf("process %d still runs after SIGSTOP: %w", pid, err)
			}
			time.Sleep(settleInterval)
		}
		var idle bool
		if err := conn.QueryRow(ctx, selectIdle, pid).Scan(&idle); idle || err != nil {
			return err
		}
		_ = syscall.Kill(pid, syscall.SIGCONT)
		c.paused = slices.DeleteFunc(c.paused, func(p int) bool { return p == pid })
		c.watchdog.notify("paused", c.paused...)
		time.Sleep(settleInterval)
	}
}
