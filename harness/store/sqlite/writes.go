package sqlite

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/idemstorm/idemstorm/harness/store"
)

// No proxy sees the statements, so triggers in the test's copy of a database list its writes, and make one of them fail
// or take long.

// ownName is that of the table which lists the writes. The names of the triggers begin with it.
const ownName = "idemstorm_writes"

// overflow fails when it runs, and not when it is prepared, as a locked or full database does. RAISE would look like a
// violated constraint, which many services take for a duplicate.
const overflow = "SELECT abs(-9223372036854775807 - 1)"

// WatchWrites implements store.Embedded.
func (f *folder) WatchWrites(ctx context.Context) (stop func() ([]store.Write, error), err error) {
	written := f.writtenTables()
	paths := slices.Sorted(maps.Keys(written))
	stop = func() (writes []store.Write, err error) {
		for _, path := range paths {
			err = errors.Join(err, with(context.WithoutCancel(ctx), path, func(db *sqlite3.Conn) error {
				const list = "SELECT verb, name FROM " + ownName + " GROUP BY verb, name ORDER BY min(rowid)"
				return errors.Join(query(db, list, func(row *sqlite3.Stmt) {
					writes = append(writes, store.Write{Database: path, Verb: row.ColumnText(0), Table: row.ColumnText(1)})
				}), dropOwn(db))
			}))
		}
		return writes, err
	}
	for _, path := range paths {
		statements := []string{"CREATE TABLE " + ownName + " (verb, name)"}
		for _, table := range written[path] {
			for _, verb := range []string{"INSERT", "UPDATE", "DELETE"} {
				note := fmt.Sprintf("INSERT INTO %s VALUES ('%s', %s)", ownName, verb, sqlite3.Quote(table))
				statements = append(statements, trigger(len(statements), "AFTER "+verb, table, note))
			}
		}
		if err := commitAll(ctx, path, statements...); err != nil {
			_, _ = stop() // of the databases before it
			return nil, err
		}
	}
	return stop, nil
}

// FailWrite implements store.Embedded.
func (f *folder) FailWrite(ctx context.Context, w store.Write) (heal func() error, err error) {
	heal = func() error { return with(context.WithoutCancel(ctx), w.Database, dropOwn) }
	return heal, commitAll(ctx, w.Database, trigger(0, "BEFORE "+w.Verb, w.Table, overflow))
}

// countOnce keeps its statement busy, unless it has done so before. SQL has no sleep, and its clock stands still during a
// statement.
const countOnce = "INSERT INTO " + ownName + " SELECT (" +
	"WITH RECURSIVE up (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM up WHERE n < 3000000) SELECT count(*) FROM up" +
	") WHERE NOT EXISTS (SELECT 1 FROM " + ownName + ")"

// SlowWrite implements store.Embedded.
func (f *folder) SlowWrite(ctx context.Context, w store.Write) (heal func() error, err error) {
	heal = func() error { return with(context.WithoutCancel(ctx), w.Database, dropOwn) }
	return heal, commitAll(ctx, w.Database, "CREATE TABLE "+ownName+" (n)", trigger(0, "BEFORE "+w.Verb, w.Table, countOnce))
}

// writtenTables lists the tables of each database that the service has written, by its path.
func (f *folder) writtenTables() map[string][]string {
	f.mu.Lock()
	defer f.mu.Unlock()
	tables := map[string][]string{}
	for _, d := range f.databases {
		if d.written {
			tables[d.path] = slices.Sorted(maps.Keys(d.tables))
		}
	}
	return tables
}

func trigger(n int, when, table, does string) string {
	return fmt.Sprintf("CREATE TRIGGER %s_%d %s ON %s BEGIN %s; END", ownName, n, when, sqlite3.QuoteIdentifier(table), does)
}

func commitAll(ctx context.Context, path string, statements ...string) error {
	return with(ctx, path, func(db *sqlite3.Conn) error { return commit(db, statements) })
}

func commit(db *sqlite3.Conn, statements []string) error {
	err := db.Exec("PRAGMA synchronous = off; BEGIN IMMEDIATE; " + strings.Join(statements, "; ") + "; COMMIT")
	if errors.Is(err, sqlite3.BUSY) {
		return errors.New("the service keeps its SQLite database locked; let it end each transaction, also after an error")
	}
	return err
}

// dropOwn removes the triggers, and the table that lists the writes.
func dropOwn(db *sqlite3.Conn) error {
	var statements []string
	err := query(db, "SELECT name FROM sqlite_schema WHERE type = 'trigger' AND name GLOB '"+ownName+"_*'", func(row *sqlite3.Stmt) {
		statements = append(statements, "DROP TRIGGER "+row.ColumnText(0))
	})
	if err != nil {
		return err
	}
	return commit(db, append(statements, "DROP TABLE IF EXISTS "+ownName))
}
