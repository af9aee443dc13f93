package pgstore

import (
	"context"
)

// alwaysTriggersSQL prints the statements that disable and enable the service's triggers and rules with ENABLE ALWAYS
// or ENABLE REPLICA. Only these act on the test's own writes. $1 lists the tables; NULL is all.
const alwaysTriggersSQL = `SELECT
	coalesce(string_agg(format('ALTER TABLE ONLY %s DISABLE %s %I;', relation::regclass, kind, name), ''), ''),
	coalesce(string_agg(format('ALTER TABLE ONLY %s ENABLE %s %s %I;', relation::regclass,
		CASE enabled WHEN 'A' THEN 'ALWAYS' ELSE 'REPLICA' END, kind, name), ''), '')
FROM (SELECT tgrelid, 'TRIGGER', tgname, tgenabled FROM pg_trigger WHERE tgname !~ '^(zz_|!)idemstorm'
	UNION ALL SELECT ev_class, 'RULE', rulename, ev_enabled FROM pg_rewrite WHERE ev_class >= 16384) AS t (relation, kind, name, enabled)
WHERE enabled IN ('A', 'R') AND ($1::oid[] IS NULL OR relation = ANY ($1))`

// withoutAlwaysTriggers runs write while those of some tables are disabled, or with nil those of all tables. It needs a
// transaction, so that the service never sees them disabled.
func (d *savedDatabase) withoutAlwaysTriggers(ctx context.Context, tables []uint32, write func() error) error {
	var disable, enable string
	if err := d.conn.QueryRow(ctx, alwaysTriggersSQL, tables).Scan(&disable, &enable); err != nil {
		return err
	}
	if disable == "" {
		return write()
	}
	if err := d.execute(ctx, disable); err != nil {
		return err
	}
	if err := write(); err != nil {
		return err
	}
	return d.execute(ctx, enable)
}
