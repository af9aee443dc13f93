package pgstore

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/store"
)

// checkpoint is that of the database, and with Options.Whole of the others beside it.
type checkpoint struct {
	store  *Store
	main   *savedDatabase
	others map[string]*savedDatabase
}

// Checkpoint implements store.Rewinder. Triggers note each changed row from now on.
func (s *Store) Checkpoint(ctx context.Context) (store.Checkpoint, error) {
	c, err := s.emptyCheckpoint()
	if err != nil {
		return nil, err
	}
	if err := c.each(ctx, func(d *savedDatabase) error { return d.save(ctx) }); err != nil {
		return nil, errors.Join(err, c.Close(ctx))
	}
	return c, nil
}

func (s *Store) emptyCheckpoint() (*checkpoint, error) {
	config, err := pgx.ParseConfig(s.DSN())
	if err != nil {
		return nil, err
	}
	if s.saved.Swap(true) {
		return nil, errors.New("the database has a checkpoint already")
	}
	config.RuntimeParams["client_encoding"] = "UTF8"
	return &checkpoint{store: s, main: &savedDatabase{config: config}, others: map[string]*savedDatabase{}}, nil
}

// Rewind implements store.Checkpoint.
func (c *checkpoint) Rewind(ctx context.Context) (undone []store.RowChange, err error) {
	err = c.each(ctx, func(d *savedDatabase) error {
		changes, err := d.rewind(ctx)
		undone = append(undone, changes...)
		return err
	})
	return undone, err
}

// sequencesSQL finds the columns of a sequence by their identity or their default.
const sequencesSQL = `SELECT seqrelid::regclass::text, coalesce(pg_sequence_last_value(seqrelid), greatest(seqstart, 0) - 1), ARRAY(
	SELECT $1::text || attrelid::regclass::text || '.' || attname FROM pg_attribute WHERE (attrelid, attnum) IN (
		SELECT refobjid, refobjsubid FROM pg_depend
		WHERE classid = 'pg_class'::regclass AND objid = seqrelid AND deptype = 'i'
		UNION ALL SELECT adrelid, adnum FROM pg_depend JOIN pg_attrdef a ON a.oid = objid
		WHERE classid = 'pg_attrdef'::regclass AND refclassid = 'pg_class'::regclass AND refobjid = seqrelid))
FROM pg_sequence JOIN pg_class c ON c.oid = seqrelid WHERE seqincrement > 0 AND c.relpersistence <> 't'`

// Sequences implements store.Numberer.
func (c *checkpoint) Sequences(ctx context.Context) (map[string]store.Sequence, error) {
	all := map[string]store.Sequence{}
	err := c.each(ctx, func(d *savedDatabase) error {
		var name string
		var s store.Sequence
		rows, _ := d.conn.Query(ctx, sequencesSQL, d.prefix)
		_, err := pgx.ForEachRow(rows, []any{&name, &s.Last, &s.Columns}, func() error {
			all[d.prefix+name] = s
			return nil
		})
		return err
	})
	return all, err
}

// Close implements store.Checkpoint.
func (c *checkpoint) Close(ctx context.Context) error {
	for _, d := range c.databases() {
		d.close(ctx)
	}
	c.store.saved.Store(false)
	return nil
}

func (c *checkpoint) databases() []*savedDatabase {
	all := []*savedDatabase{c.main}
	for _, name := range slices.Sorted(maps.Keys(c.others)) {
		all = append(all, c.others[name])
	}
	return all
}

// each calls f for each database that exists now; see savedDatabase.use.
func (c *checkpoint) each(ctx context.Context, f func(*savedDatabase) error) error {
	if c.store.options.Whole {
		if err := c.main.use(ctx, func() error { return c.findOthers(ctx) }); err != nil {
			return fmt.Errorf("list the databases: %w", err)
		}
	}
	for _, d := range c.databases() {
		if err := d.use(ctx, func() error { return f(d) }); err != nil {
			return fmt.Errorf("database %s: %w", d.config.Database, err)
		}
	}
	return nil
}

func (c *checkpoint) findOthers(ctx context.Context) error {
	rows, _ := c.main.conn.Query(ctx, `SELECT datname::text FROM pg_database
		WHERE datallowconn AND NOT datistemplate AND datname <> current_database()`)
	names, err := pgx.CollectRows(rows, pgx.RowTo[string])
	for _, name := range names {
		if c.others[name] == nil {
			c.others[name] = &savedDatabase{config: c.main.config.Copy(), prefix: name + "."}
			c.others[name].config.Database = name
		}
	}
	return err
}
