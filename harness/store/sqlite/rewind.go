package sqlite

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/idemstorm/idemstorm/harness/store"
)

// checkpoint has a copy of each database. It rewinds by SQL, as one more client, so the service's connections notice.
type checkpoint struct {
	of     *folder
	dir    string
	copies map[string]*savedCopy // by the name of the database
	state  store.State           // see Advance
}

type savedCopy struct {
	of, path string
	prefix   string // of its tables in changes
	stamp    stamp  // of the database when it was equal to the copy
	sure     bool   // see stampOf
}

// Checkpoint implements store.Rewinder.
func (f *folder) Checkpoint(ctx context.Context) (store.Checkpoint, error) {
	c, err := f.copyAll(ctx, false)
	if err != nil {
		return nil, err
	}
	return c, nil
}

// copyAll begins a checkpoint; see copyNew.
func (f *folder) copyAll(ctx context.Context, late bool) (*checkpoint, error) {
	dir, err := os.MkdirTemp(f.private.Path, "checkpoint-")
	if err != nil {
		return nil, err
	}
	c := &checkpoint{of: f, dir: dir, copies: map[string]*savedCopy{}, state: store.State{}}
	if err := c.copyNew(ctx, late); err != nil {
		return nil, errors.Join(err, c.Close(ctx))
	}
	return c, nil
}

// copyNew copies the databases that have no copy yet. One that is late goes back to its origin, or to empty.
func (c *checkpoint) copyNew(ctx context.Context, late bool) error {
	c.of.mu.Lock()
	defer c.of.mu.Unlock()
	c.of.findDatabases()
	for name, d := range c.of.databases {
		if c.copies[name] != nil {
			continue
		}
		saved, from := &savedCopy{of: d.path, prefix: d.prefix, path: filepath.Join(c.dir, strconv.Itoa(len(c.copies)))}, d.copyOf
		if !late {
			from = d.path
			saved.stamp, saved.sure = stampOf(d.path)
		}
		if err := copyDatabase(ctx, from, saved.path); err != nil {
			return fmt.Errorf("copy %s: %w", name, err)
		}
		c.copies[name] = saved
	}
	return nil
}

// Rewind implements store.Checkpoint.
func (c *checkpoint) Rewind(ctx context.Context) ([]store.RowChange, error) {
	return c.restoreAll(ctx, func(path string) (string, error) { return path, nil })
}

// Preview implements store.Previewer. It rewinds a copy of each database.
func (c *checkpoint) Preview(ctx context.Context) ([]store.RowChange, error) {
	spare := filepath.Join(c.dir, "preview")
	return c.restoreAll(ctx, func(path string) (string, error) { return spare, copyDatabase(ctx, path, spare) })
}

// restoreAll rewinds the file that fileOf returns for the path of each database.
func (c *checkpoint) restoreAll(ctx context.Context, fileOf func(path string) (string, error)) (rows []store.RowChange, _ error) {
	if err := c.copyNew(ctx, true); err != nil {
		return nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(c.copies)) {
		saved := c.copies[name]
		if _, err := os.Stat(saved.of); errors.Is(err, fs.ErrNotExist) && !isDatabase(saved.path, 0) { // a temporary one
			continue
		}
		file, err := fileOf(saved.of)
		if err != nil {
			return nil, fmt.Errorf("copy %s: %w", name, err)
		}
		before := len(rows)
		restore := func(db *sqlite3.Conn) error { return saved.restore(db, &rows) }
		if err := with(ctx, file, restore); errors.Is(err, sqlite3.BUSY) {
			return nil, fmt.Errorf("the service keeps a transaction open in %s", name)
		} else if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		if len(rows) > before {
			c.of.noteWritten(name)
		}
	}
	return rows, nil
}

// noteWritten keeps the fact of writes that were undone before Changes saw them.
func (f *folder) noteWritten(name string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if d := f.databases[name]; d != nil {
		d.written = true
	}
}

// Close implements store.Checkpoint.
func (c *checkpoint) Close(context.Context) error { return os.RemoveAll(c.dir) }

// restore adds the rows that it changes to a list.
func (s *savedCopy) restore(db *sqlite3.Conn, rows *[]store.RowChange) error {
	_, noTriggers := db.Config(sqlite3.DBCONFIG_ENABLE_TRIGGER, false)
	_, shadowsToo := db.Config(sqlite3.DBCONFIG_DEFENSIVE, false)
	if err := errors.Join(noTriggers, shadowsToo, db.BusyTimeout(store.RewindPatience)); err != nil {
		return err
	}
	const settings = "PRAGMA foreign_keys = off; PRAGMA ignore_check_constraints = on; PRAGMA synchronous = off; "
	if err := db.Exec(settings + "ATTACH " + sqlite3.Quote(s.path) + " AS saved; BEGIN IMMEDIATE"); err != nil {
		return err
	}
	if now, _ := stampOf(s.of); s.sure && now == s.stamp {
		return db.Exec("ROLLBACK")
	}
	const list = `SELECT name, max(now), min(now) = 0, rootpage = 0, sql
		FROM (SELECT *, 1 AS now FROM main.sqlite_schema UNION ALL SELECT *, 0 FROM saved.sqlite_schema)
		WHERE type = 'table' AND substr(name, 1, 7) <> 'sqlite_' AND name <> '` + ownName + `' GROUP BY name`
	var dropped error
	existed, virtual := map[string]bool{}, map[string]string{}
	err := query(db, list, func(row *sqlite3.Stmt) {
		switch name := row.ColumnText(0); {
		case !row.ColumnBool(1):
			dropped = fmt.Errorf("the service has dropped the table %s; %w", name, store.ErrTableGone)
		case row.ColumnBool(3):
			virtual[name] = moduleOf(row.ColumnText(4))
		default:
			existed[name] = row.ColumnBool(2)
		}
	})
	if err = errors.Join(err, dropped); err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(existed)) {
		columns, key, err := columnsOf(db, name)
		if err != nil {
			return err
		}
		u := undoing{db: db, table: s.prefix + name, columns: columns, key: key, rows: rows}
		shadow := isShadow(name, columns, virtual)
		if shadow {
			u.rows = new([]store.RowChange)
		}
		if existed[name] {
			err = restoreTable(u, name)
		} else if !shadow { // its module would take an empty one for corrupt
			err = u.run("DELETE FROM main."+sqlite3.QuoteIdentifier(name), true)
		}
		if err != nil {
			return fmt.Errorf("table %s: %w", name, err)
		}
	}
	return db.Exec("COMMIT")
}

// undoing is the rewind of one table.
type undoing struct {
	db           *sqlite3.Conn
	table        string
	columns, key []string
	rows         *[]store.RowChange
}

// run lists the rows of a statement. added says that it deletes what the service has added.
func (u undoing) run(statement string, added bool) error {
	return query(u.db, statement+" RETURNING "+quoteAll(u.columns), func(row *sqlite3.Stmt) {
		*u.rows = append(*u.rows, store.RowChange{Table: u.table, Key: u.key, Added: added, Row: encode(row, u.columns)})
	})
}

// restoreTable replaces the rows that differ from the copy.
func restoreTable(u undoing, name string) error {
	db := u.db
	var columns, sameKey, sameValues []string
	err := query(db, "SELECT name, pk FROM pragma_table_info("+sqlite3.Quote(name)+", 'saved')", func(row *sqlite3.Stmt) {
		column := sqlite3.QuoteIdentifier(row.ColumnText(0))
		columns, sameValues = append(columns, column), append(sameValues, fmt.Sprintf("a.%s IS b.%[1]s COLLATE BINARY", column))
		if row.ColumnInt(1) > 0 {
			sameKey = append(sameKey, fmt.Sprintf("a.%s = b.%[1]s", column))
		}
	})
	if err != nil {
		return err
	}
	table := sqlite3.QuoteIdentifier(name)
	if hasRowID := db.Exec("SELECT _rowid_ FROM main."+table+" LIMIT 0") == nil; hasRowID {
		columns, sameKey = append(columns, "_rowid_"), []string{"a._rowid_ = b._rowid_"}
	}
	const remove = "DELETE FROM main.%[1]s AS a WHERE NOT EXISTS (SELECT 1 FROM saved.%[1]s AS b WHERE %[2]s)"
	if err := u.run(fmt.Sprintf(remove, table, strings.Join(slices.Concat(sameKey, sameValues), " AND ")), true); err != nil {
		return err
	}
	const add = "INSERT INTO main.%[1]s (%[2]s) SELECT %[2]s FROM saved.%[1]s AS b WHERE NOT EXISTS (SELECT 1 FROM main.%[1]s AS a WHERE %[3]s)"
	return u.run(fmt.Sprintf(add, table, strings.Join(columns, ", "), strings.Join(sameKey, " AND ")), false)
}
