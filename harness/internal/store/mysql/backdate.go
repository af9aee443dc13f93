package mysqlstore

import (
	"context"
	"database/sql/driver"
	"errors"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/internal/change/capture"
	"github.com/idemstorm/idemstorm/harness/internal/rule/effect"
)

// Backdate implements capture.Backdater.
func (s *mysqlServer) Backdate(ctx context.Context, lease effect.Lease) error {
	t := s.tables[lease.Table]
	if t == nil {
		return nil
	}
	if err := eachRow(ctx, s.db, `SELECT 1 FROM information_schema.triggers
		WHERE event_manipulation = 'UPDATE' AND event_object_schema = ? AND event_object_table = ?`, func([]string) error {
		return errors.New("the table has a trigger, which MySQL cannot switch off")
	}, t.schema, t.bare); err != nil {
		return err
	}
	conn, err := s.db.Conn(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Raw(func(any) error { return driver.ErrBadConn }) }() // closes it, with its settings
	const settings = "SET time_zone = '+00:00', sql_mode = 'NO_BACKSLASH_ESCAPES', innodb_lock_wait_timeout = 1"
	if _, err := conn.ExecContext(ctx, settings); err != nil {
		return err
	}
	_, err = conn.ExecContext(ctx, capture.BackdateSQL(t.quoted(), lease, func(column string, value gjson.Result) string {
		if value.Type != gjson.String {
			return quoted(column) + " = " + value.Raw
		}
		if slices.ContainsFunc(t.columns, func(c mysqlColumn) bool { return c.name == column && c.kind == "timestamp" }) {
			value.Str = strings.TrimSuffix(value.Str, "Z")
		}
		return quoted(column) + " = '" + strings.ReplaceAll(value.Str, "'", "''") + "'"
	}))
	return err
}
