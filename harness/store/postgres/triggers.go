package pgstore

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
)

// triggerUse knows which deferred triggers may have run. The log of changes has each row that a statement has
// written, also if its values stayed the same.
type triggerUse struct {
	tables  atomic.Pointer[map[string][]string] // by the name of a trigger
	written sync.Map                            // the names of the tables in the log
	logged  atomic.Bool                         // a capture reads the log
}

// readTables finds the tables of the triggers.
func (u *triggerUse) readTables(ctx context.Context, dsn string) error {
	conn, err := evidence.Connect(ctx, dsn)
	if err != nil {
		return err
	}
	defer evidence.Release(ctx, conn)
	rows, _ := conn.Query(ctx, `SELECT tgname::text, relname::text FROM pg_trigger JOIN pg_class c ON c.oid = tgrelid WHERE tgdeferrable`)
	var trigger, table string
	tables := map[string][]string{}
	_, err = pgx.ForEachRow(rows, []any{&trigger, &table}, func() error {
		tables[trigger] = append(tables[trigger], table)
		return nil
	})
	u.tables.Store(&tables)
	return err
}

// mayHaveRun is false only if the log shows that no table of a trigger was written.
func (u *triggerUse) mayHaveRun(trigger string) bool {
	tables := u.tables.Load()
	if !u.logged.Load() || tables == nil || (*tables)[trigger] == nil {
		return true
	}
	return slices.ContainsFunc((*tables)[trigger], func(table string) bool {
		_, written := u.written.Load(table)
		return written
	})
}
