package sqlite

import (
	"context"
	"errors"
	"strings"

	"github.com/ncruces/go-sqlite3"
	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// Backdate implements capture.Backdater.
func (f *folder) Backdate(ctx context.Context, lease effect.Lease) error {
	return f.writeTo(ctx, lease.Table, func(table string) string { return capture.BackdateSQL(table, lease, assignment) })
}

var editDialect = capture.Dialect{Quote: sqlite3.QuoteIdentifier, Equals: assignment}

// Apply implements capture.Backdater.
func (f *folder) Apply(ctx context.Context, e capture.Edit) error {
	return f.writeTo(ctx, e.Rows().Table, func(table string) string { return e.SQL(table, editDialect) })
}

// UniqueColumns implements capture.Backdater.
func (f *folder) UniqueColumns(ctx context.Context, table string) ([]string, error) {
	return f.firstColumn(ctx, table, func(name string) string {
		return `SELECT min(c.name) FROM pragma_index_list(` + sqlite3.Quote(name) + `) AS i, pragma_index_info(i.name) AS c
			WHERE i."unique" AND NOT i.partial GROUP BY i.name HAVING count(*) = 1 AND count(c.name) = 1 ORDER BY 1`
	})
}

// Sample implements capture.Backdater.
func (f *folder) Sample(ctx context.Context, s capture.Sample) ([]string, error) {
	return f.firstColumn(ctx, s.Table, func(name string) string { return s.SQL(sqlite3.QuoteIdentifier(name), editDialect) })
}

func (f *folder) firstColumn(ctx context.Context, table string, sql func(name string) string) (values []string, err error) {
	err = f.withTable(ctx, table, func(db *sqlite3.Conn, name string) error {
		query, _, err := db.Prepare(sql(name))
		if err != nil {
			return err
		}
		for query.Step() {
			values = append(values, query.ColumnText(0))
		}
		return errors.Join(query.Err(), query.Close())
	})
	return values, err
}

func assignment(column string, value gjson.Result) string {
	if value.Type == gjson.String {
		value.Raw = sqlite3.Quote(value.Str)
	}
	return sqlite3.QuoteIdentifier(column) + " = " + value.Raw
}

func (f *folder) writeTo(ctx context.Context, table string, sql func(quoted string) string) error {
	return f.withTable(ctx, table, func(db *sqlite3.Conn, name string) error {
		_, err := db.Config(sqlite3.DBCONFIG_ENABLE_TRIGGER, false)
		if err != nil {
			return err
		}
		return db.Exec("PRAGMA foreign_keys = OFF; " + sql(sqlite3.QuoteIdentifier(name)))
	})
}

func (f *folder) withTable(ctx context.Context, table string, use func(db *sqlite3.Conn, name string) error) (err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, d := range f.databases {
		name, inside := strings.CutPrefix(table, d.prefix)
		if _, has := d.tables[name]; !inside || !has {
			continue
		}
		err = errors.Join(err, with(ctx, d.path, func(db *sqlite3.Conn) error { return use(db, name) }))
	}
	return err
}
