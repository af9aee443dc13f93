package fault

import (
	"context"
	"fmt"
)

// postgresReadOnly makes the server refuse writes, as operators do before a migration and hosting providers when the disk is nearly full.
var postgresReadOnly = Kind{
	Name:  "postgres-read-only",
	Story: "the database server accepts no writes (SQLSTATE 25006), on open and new sessions, until the fault ends",
	Sees:  "503 immediately for every request that writes",
	Holds: "endpoints that move money execute nothing, and save no key",
	Total: true,
	On:    onlyPostgres,
	Check: checkDatabaseFault,
	Injector: onRunningPostgres("25006",
		func(ctx context.Context, s *runningPostgres) error { return s.setWriteAccess(ctx, readOnlySQL, false) },
		func(ctx context.Context, s *runningPostgres) error {
			if err := s.reconnect(ctx); err != nil {
				return err
			}
			return s.setWriteAccess(ctx, writableSQL, true)
		},
	),
}

const (
	readOnlySQL  = `ALTER SYSTEM SET default_transaction_read_only = on`
	writableSQL  = `ALTER SYSTEM RESET default_transaction_read_only`
	reloadSQL    = `SELECT pg_reload_conf()`
	isWritingSQL = `SELECT current_setting('default_transaction_read_only') = 'off'`
)

// setWriteAccess runs sql and returns when the change is in force for every session. It is once a new session has it: the postmaster signals its open
// sessions before that.
func (s *runningPostgres) setWriteAccess(ctx context.Context, sql string, writable bool) error {
	for _, statement := range []string{sql, reloadSQL} {
		if _, err := s.admin.Exec(ctx, statement); err != nil {
			return fmt.Errorf("%s: %w", statement, err)
		}
	}
	return until(ctx, func(ctx context.Context) (is bool, err error) {
		conn, err := s.connect(ctx)
		if err != nil {
			return false, err
		}
		defer conn.Close(context.WithoutCancel(ctx))
		if err := conn.QueryRow(ctx, isWritingSQL).Scan(&is); err != nil {
			return false, fmt.Errorf("ask whether the server takes writes: %w", err)
		}
		return is == writable, nil
	})
}
