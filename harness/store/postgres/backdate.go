package pgstore

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// Backdate implements capture.Backdater.
func (l *listener) Backdate(ctx context.Context, lease effect.Lease) error {
	return l.writeTo(ctx, lease.Table, func(table string) string { return capture.BackdateSQL(table, lease, assignment) })
}

var editDialect = capture.Dialect{Quote: quotedColumn, Equals: assignment, Assign: assignmentOfJSON}

// Apply implements capture.Backdater.
func (l *listener) Apply(ctx context.Context, e capture.Edit) error {
	return l.writeTo(ctx, e.Rows().Table, func(table string) string { return e.SQL(table, editDialect) })
}

// Sample implements capture.Backdater.
func (l *listener) Sample(ctx context.Context, s capture.Sample) (values []string, err error) {
	err = l.eachPart(ctx, s.Table, func(d *postgresDatabase, t postgresTable) error {
		// This mode refuses a server that would read a backslash as an escape.
		query := "SELECT value::text FROM (" + s.SQL(t.from, editDialect) + ") AS sample (value)"
		rows, _ := d.conn.Query(ctx, query, pgx.QueryExecModeSimpleProtocol)
		part, err := pgx.CollectRows(rows, pgx.RowTo[string])
		values = append(values, part...)
		return err
	})
	return values, err
}

const uniqueColumnsSQL = `SELECT attname::text FROM pg_index JOIN pg_attribute ON attrelid = indrelid AND attnum = indkey[0]
WHERE indrelid = $1 AND indisunique AND indnkeyatts = 1 AND indpred IS NULL ORDER BY attnum`

// UniqueColumns implements capture.Backdater.
func (l *listener) UniqueColumns(ctx context.Context, table string) (columns []string, err error) {
	err = l.eachPart(ctx, table, func(d *postgresDatabase, t postgresTable) (err error) {
		rows, _ := d.conn.Query(ctx, uniqueColumnsSQL, t.id)
		columns, err = pgx.CollectRows(rows, pgx.RowTo[string])
		return err
	})
	return columns, err
}

func quotedColumn(column string) string { return pgx.Identifier{column}.Sanitize() }

func quotedText(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }

func assignment(column string, value gjson.Result) string {
	return quotedColumn(column) + " = " + quotedText(value.String())
}

// assignmentOfJSON lets the server convert the value, since a change shows its arrays and its JSON alike.
func assignmentOfJSON(column string, value gjson.Result) string {
	const form = "%s = (json_populate_record(edited.*, json_build_object(%s, %s::json))).%[1]s"
	return fmt.Sprintf(form, quotedColumn(column), quotedText(column), quotedText(value.Raw))
}

func (l *listener) writeTo(ctx context.Context, table string, sql func(quoted string) string) error {
	const withoutTriggers = "SET LOCAL session_replication_role = replica; SET LOCAL standard_conforming_strings = on; "
	return l.eachPart(ctx, table, func(d *postgresDatabase, t postgresTable) error {
		return d.execute(ctx, capture.ShortPatience, withoutTriggers+sql(t.from))
	})
}

// eachPart visits a table, or its partitions, which have its name.
func (l *listener) eachPart(ctx context.Context, table string, visit func(*postgresDatabase, postgresTable) error) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.server.useDatabasesOf(ctx, table, func(d *postgresDatabase) error {
		tables, err := d.describe(ctx, "c.relkind = 'r' AND "+ofService)
		for _, t := range tables {
			if t.Name == table {
				err = errors.Join(err, visit(d, t))
			}
		}
		return err
	})
}
