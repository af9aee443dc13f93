package pgstore

import (
	"context"
	"errors"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/store/capture"
)

// Backdate implements capture.Backdater.
func (l *listener) Backdate(ctx context.Context, lease effect.Lease) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.server.useDatabasesOf(ctx, lease.Table, func(d *postgresDatabase) error { return d.backdate(ctx, lease) })
}

func (d *postgresDatabase) backdate(ctx context.Context, lease effect.Lease) error {
	tables, err := d.describe(ctx, "c.relkind = 'r' AND "+ofService)
	assign := func(column string, value gjson.Result) string {
		return pgx.Identifier{column}.Sanitize() + " = '" + strings.ReplaceAll(value.String(), "'", "''") + "'"
	}
	const withoutTriggers = "SET LOCAL session_replication_role = replica; SET LOCAL standard_conforming_strings = on; "
	for _, t := range tables { // partitions have the name of their table
		if t.Name == lease.Table {
			err = errors.Join(err, d.execute(ctx, capture.ShortPatience, withoutTriggers+capture.BackdateSQL(t.from, lease, assign)))
		}
	}
	return err
}
