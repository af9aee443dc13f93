package postgres

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
)

// The statements of a low-level backup; PostgreSQL 15 gave them other names.
const (
	selectMajor   = `SELECT current_setting('server_version_num')::int / 10000`
	startBackup   = `SELECT pg_backup_start('idemstorm', true)`
	stopBackup    = `SELECT labelfile FROM pg_backup_stop(false)`
	startBackup14 = `SELECT pg_start_backup('idemstorm', true, false)`
	stopBackup14  = `SELECT labelfile FROM pg_stop_backup(false, false)`
	renamedIn     = 15
)

// notCopied are folders whose contents a copy does not need or must not have. A standby gets its log from its primary.
var notCopied = []string{"pg_wal", "pg_replslot", "pg_stat_tmp", "pg_dynshmem", "pg_notify", "pg_serial", "pg_snapshots", "pg_subtrans"}

// backUp copies the data of the running cluster to a folder that does not exist yet. It needs no program besides the server. A page that
// changes while it is copied is repaired from the log, which holds full pages during a backup.
func (c *Cluster) backUp(ctx context.Context, to string) error {
	return c.withConnection(ctx, func(conn *pgx.Conn) error {
		var major int
		if err := conn.QueryRow(ctx, selectMajor).Scan(&major); err != nil {
			return fmt.Errorf("back up: %w", err)
		}
		start, stop := startBackup, stopBackup
		if major < renamedIn {
			start, stop = startBackup14, stopBackup14
		}
		if _, err := conn.Exec(ctx, start); err != nil {
			return fmt.Errorf("back up: begin: %w", err)
		}
		if err := c.copyData(ctx, to); err != nil {
			return err
		}
		var label string
		if err := conn.QueryRow(ctx, stop).Scan(&label); err != nil {
			return fmt.Errorf("back up: end: %w", err)
		}
		return c.account.writeFile(filepath.Join(to, "backup_label"), strings.NewReader(label))
	})
}

// copyData copies files and folders. A file that disappears meanwhile is not needed.
func (c *Cluster) copyData(ctx context.Context, to string) error {
	from := c.folder.data()
	return filepath.WalkDir(from, func(path string, entry fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err := errors.Join(err, ctx.Err()); err != nil {
			return fmt.Errorf("back up: %w", err)
		}
		inside, err := filepath.Rel(from, path)
		if err != nil {
			return err
		}
		// Some files concern the running server alone. The folder for finished log segments is copied: the server expects it.
		top, _, below := strings.Cut(inside, string(filepath.Separator))
		if inside == "postmaster.pid" || inside == "postmaster.opts" || strings.Contains(inside, "pgsql_tmp") ||
			below && slices.Contains(notCopied, top) && inside != filepath.Join("pg_wal", "archive_status") {
			return nil
		}

		target := filepath.Join(to, inside)
		if entry.IsDir() {
			return c.account.createFolder(target)
		}
		if !entry.Type().IsRegular() {
			return fmt.Errorf("back up: %s is not a regular file; a cluster with tablespaces or links cannot have a standby", path)
		}
		source, err := os.Open(path)
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("back up: %w", err)
		}
		defer source.Close()
		return c.account.writeFile(target, source)
	})
}
