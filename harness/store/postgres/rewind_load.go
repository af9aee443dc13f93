package pgstore

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/store"
)

// Reload implements store.Reloader.
func (s *Store) Reload(ctx context.Context, first, next store.State) error {
	if s.options.Cluster == nil {
		return store.ErrCannotRewind
	}
	databases := next.Names(schemaOf)
	differs := func(name string) bool {
		return first.Text(schemaOf+name) != next.Text(schemaOf+name) || name != "" && !s.options.Whole
	}
	if !slices.Equal(first.Names(schemaOf), databases) || slices.ContainsFunc(databases, differs) {
		return store.ErrOtherSchema
	}
	c, err := s.emptyCheckpoint()
	if err != nil {
		return err
	}
	defer c.Close(ctx)
	return c.each(ctx, func(d *savedDatabase) error {
		return pgx.BeginFunc(ctx, d.conn, func(pgx.Tx) error { return d.load(ctx, next) })
	})
}

// loadingSQL prints a statement that empties all tables, and those that keep the sequences from going back. TRUNCATE
// leaves no gaps, so the rows get their physical order.
const loadingSQL = `WITH own AS (
	SELECT c.oid, c.relkind FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE c.oid >= 16384 AND ` + ofService + `)
SELECT
	(SELECT coalesce('TRUNCATE ' || string_agg('ONLY ' || oid::regclass::text, ', ') || ' CASCADE;', '')
		FROM own WHERE relkind = 'r' AND pg_relation_size(oid) > 0),
	(SELECT coalesce(string_agg(format('SELECT setval(%1$L, %2$s) FROM %1$s WHERE last_value <= %2$s;', oid::regclass, given), '')
			FILTER (WHERE given IS NOT NULL), '')
		FROM (SELECT oid, pg_sequence_last_value(oid) FROM own JOIN pg_sequence ON seqrelid = oid WHERE seqincrement > 0) AS s (oid, given))`

func (d *savedDatabase) load(ctx context.Context, state store.State) error {
	var empty, goOn string
	if err := d.conn.QueryRow(ctx, loadingSQL).Scan(&empty, &goOn); err != nil {
		return err
	}
	if err := d.fill(ctx, state, d.nameInState(), empty); err != nil {
		return err
	}
	return d.execute(ctx, goOn)
}
