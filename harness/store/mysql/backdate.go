package mysqlstore

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// Backdate implements capture.Backdater.
func (s *mysqlServer) Backdate(ctx context.Context, lease effect.Lease) error {
	t := s.tables[lease.Table]
	if t == nil {
		return nil
	}
	return s.writeTo(ctx, t, "UPDATE", capture.BackdateSQL(t.quoted(), lease, t.assignment))
}

func (t *mysqlTable) assignment(column string, value gjson.Result) string {
	if value.Type == gjson.JSON { // the server takes a document as a text
		value = gjson.Result{Type: gjson.String, Str: value.Raw}
	}
	if value.Type != gjson.String {
		return quoted(column) + " = " + value.Raw
	}
	if slices.ContainsFunc(t.columns, func(c mysqlColumn) bool { return c.name == column && c.kind == "timestamp" }) {
		value.Str = strings.TrimSuffix(value.Str, "Z")
	}
	return quoted(column) + " = '" + strings.ReplaceAll(value.Str, "'", "''") + "'"
}

// Apply implements capture.Backdater.
func (s *mysqlServer) Apply(ctx context.Context, e capture.Edit) error {
	t := s.tables[e.Rows().Table]
	if t == nil {
		return nil
	}
	sql := e.SQL(t.quoted(), t.dialect())
	event, _, _ := strings.Cut(sql, " ")
	return s.writeTo(ctx, t, event, sql)
}

func (t *mysqlTable) dialect() capture.Dialect {
	return capture.Dialect{Quote: func(column string) string { return quoted(column) }, Equals: t.assignment}
}

// editSettings make the server read values as assignment writes them.
const editSettings = "SET time_zone = '+00:00', sql_mode = 'NO_BACKSLASH_ESCAPES', innodb_lock_wait_timeout = 1, foreign_key_checks = 0"

// Sample implements capture.Backdater.
func (s *mysqlServer) Sample(ctx context.Context, sample capture.Sample) (values []string, _ error) {
	t := s.tables[sample.Table]
	if t == nil {
		return nil, nil
	}
	conn, discard, err := s.connectWith(ctx, editSettings)
	if err != nil {
		return nil, err
	}
	defer discard()
	err = eachRow(ctx, conn, sample.SQL(t.quoted(), t.dialect()), func(row []string) error {
		values = append(values, row[0])
		return nil
	})
	return values, err
}

// UniqueColumns implements capture.Backdater.
func (s *mysqlServer) UniqueColumns(ctx context.Context, table string) (columns []string, err error) {
	t := s.tables[table]
	if t == nil {
		return nil, nil
	}
	const query = `SELECT min(column_name) FROM information_schema.statistics WHERE table_schema = ? AND table_name = ?
		AND non_unique = 0 GROUP BY index_name HAVING count(*) = 1 AND count(column_name) = 1 ORDER BY 1`
	err = eachRow(ctx, s.db, query, func(row []string) error {
		columns = append(columns, row[0])
		return nil
	}, t.schema, t.bare)
	return columns, err
}

func (s *mysqlServer) writeTo(ctx context.Context, t *mysqlTable, event, sql string) error {
	err := eachRow(ctx, s.db, `SELECT 1 FROM information_schema.triggers
		WHERE event_manipulation = ? AND event_object_schema = ? AND event_object_table = ?`, func([]string) error {
		return errors.New("the table has a trigger, which MySQL cannot switch off")
	}, event, t.schema, t.bare)
	if err != nil {
		return err
	}
	conn, discard, err := s.connectWith(ctx, editSettings)
	if err != nil {
		return err
	}
	defer discard()
	_, err = conn.ExecContext(ctx, sql)
	return err
}
