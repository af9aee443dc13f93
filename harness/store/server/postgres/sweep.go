package postgres

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

const (
	// ownPrefix starts the names of the databases and schemas that CreateOnServer creates, and of no others. Old versions, which took no locks,
	// used another prefix: what they created is never dropped.
	ownPrefix = "idemstorm_run_"
	ownForm   = `^` + ownPrefix + `[0-9a-f]{16}$`

	selectCreated = `
		SELECT datname, false FROM pg_database d
		WHERE datname ~ '` + ownForm + `' AND pg_get_userbyid(datdba) = current_user
		  AND NOT EXISTS (SELECT FROM pg_stat_activity a WHERE a.datid = d.oid)
		UNION ALL
		SELECT nspname, true FROM pg_namespace
		WHERE nspname ~ '` + ownForm + `' AND pg_get_userbyid(nspowner) = current_user`
	selectLocks = `
		SELECT objid::bigint FROM pg_locks
		WHERE locktype = 'advisory' AND classid::bigint = $1 AND objsubid = 2 AND granted`
	waitBriefly = `SET lock_timeout = '1s'`
	// Without FORCE, a database with open connections stays.
	dropUnused = `DROP DATABASE IF EXISTS %s`
)

// graceTime is how long a database must be without its lock. A program whose session was cut takes the lock again sooner.
const graceTime = 2 * time.Second

// temporaryObject is a database or a schema that CreateOnServer has created, in this program or another.
type temporaryObject struct {
	name   string
	schema bool
}

// Sweep drops what killed programs have left on the server that dsn names, and returns the names. It drops only databases and schemas that
// External created for the same role, that have no open connections, and whose lock has been free for two seconds. It waits only if it has
// found one.
func Sweep(ctx context.Context, dsn string) (dropped []string, err error) {
	conn, err := pgx.Connect(ctx, dsn)
	if err != nil {
		return nil, fmt.Errorf("look for what killed runs have left: %w", err)
	}
	defer func() { err = errors.Join(err, conn.Close(ctx)) }()
	first, err := findWithoutLock(ctx, conn)
	if err != nil || len(first) == 0 {
		return nil, err
	}
	if err := sleep(ctx, graceTime); err != nil {
		return nil, err
	}
	second, err := findWithoutLock(ctx, conn)
	if err != nil {
		return nil, err
	}
	for _, c := range second {
		if !slices.Contains(first, c) {
			continue
		}
		gone, err := c.drop(ctx, conn)
		if err != nil {
			return dropped, err
		}
		if gone {
			dropped = append(dropped, c.name)
		}
	}
	return dropped, nil
}

// findWithoutLock lists the databases and schemas whose lock is free. It reads their names before the locks, since a program takes the lock
// before it creates anything.
func findWithoutLock(ctx context.Context, conn *pgx.Conn) ([]temporaryObject, error) {
	rows, err := conn.Query(ctx, selectCreated)
	if err != nil {
		return nil, fmt.Errorf("list the databases of runs: %w", err)
	}
	found, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (c temporaryObject, err error) { return c, row.Scan(&c.name, &c.schema) })
	if err != nil || len(found) == 0 {
		return nil, err
	}
	if rows, err = conn.Query(ctx, selectLocks, int64(ownerLocks)); err != nil {
		return nil, fmt.Errorf("list the owners of databases: %w", err)
	}
	keys, err := pgx.CollectRows(rows, pgx.RowTo[int64])
	locked := func(c temporaryObject) bool { return slices.Contains(keys, int64(uint32(lockKey(c.name)))) }
	return slices.DeleteFunc(found, locked), err
}

// drop returns false if the database or schema is in use after all.
func (c temporaryObject) drop(ctx context.Context, conn *pgx.Conn) (gone bool, err error) {
	statement := dropUnused
	if c.schema {
		statement = dropSchema
	}
	if _, err := conn.Exec(ctx, waitBriefly); err != nil {
		return false, fmt.Errorf("bound the wait for a lock: %w", err)
	}
	_, err = conn.Exec(ctx, fmt.Sprintf(statement, pgx.Identifier{c.name}.Sanitize()))
	refused := (*pgconn.PgError)(nil)
	switch {
	case err == nil:
		return true, nil
	case errors.As(err, &refused):
		return false, nil // in use, locked, or another program was faster
	}
	return false, fmt.Errorf("drop %s, which a killed run has left: %w", c.name, err)
}
