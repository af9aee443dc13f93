package pgstore

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
)

// The parts of a state. The name of a database follows each, which is "" for the main one; see tableIn for the last two.
const (
	schemaOf = "schema "
	finishOf = "finish " // the statements that follow the rows
	headerOf = "columns "
	rowsOf   = "rows " // the text of each row, by placeKey
)

func tableIn(database, table string) string { return database + "\x00" + table }

// followedDatabase is what Advance knows of a database.
type followedDatabase struct {
	state   store.State
	catalog string            // the result of catalogStampSQL
	stamps  map[string]string // see followedTable, by its name
}

type followedTable struct {
	ID      uint32
	Name    string
	Columns []string // "" for a generated one
	Stamp   string   // stays equal while the log shows all that happens to its rows; "" without working triggers
}

const followedSQL = `SELECT c.oid, format('%I.%I', n.nspname, c.relname), a.names,
	coalesce((SELECT concat_ws(' ', c.relfilenode, t.xmin, a.versions, (SELECT sum(e.xmin::text::bigint) FROM pg_enum e))
		FROM pg_trigger t WHERE tgrelid = c.oid AND tgname = 'zz_idemstorm' AND tgenabled = 'A'), '')
FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace, LATERAL (
	SELECT array_agg(CASE attgenerated WHEN '' THEN quote_ident(attname) ELSE '' END ORDER BY attnum), sum(xmin::text::bigint)
	FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped) AS a (names, versions)
WHERE c.oid >= 16384 AND c.relkind = 'r' AND a.names IS NOT NULL AND ` + ofService

// Advance implements store.Advancer.
func (c *checkpoint) Advance(ctx context.Context) (store.State, error) {
	cluster := c.store.options.Cluster
	if cluster == nil {
		return nil, errors.New("the server of --dsn is not copied; remove --dsn")
	}
	state := store.State{}
	err := c.each(ctx, func(d *savedDatabase) error {
		err := d.advance(ctx, cluster)
		maps.Copy(state, d.followed.state)
		return err
	})
	return state, err
}

func (d *savedDatabase) nameInState() string { return strings.TrimSuffix(d.prefix, ".") }

// advance leaves what is followed as it was if it fails.
func (d *savedDatabase) advance(ctx context.Context, cluster *postgres.Cluster) error {
	next := followedDatabase{state: store.State{}, stamps: map[string]string{}}
	maps.Copy(next.state, d.followed.state)
	if err := d.conn.QueryRow(ctx, catalogStampSQL).Scan(&next.catalog); err != nil {
		return err
	}
	redefined := next.catalog != d.followed.catalog
	if redefined { // a migration may even have dropped the log
		d.tables = nil
	}
	if err := d.watch(ctx, false); err != nil && !isLocked(err) { // a table without triggers is read whole
		return err
	}
	if redefined {
		if err := d.saveSchema(ctx, cluster, &next); err != nil {
			return fmt.Errorf("read the schema: %w", err)
		}
	}
	err := pgx.BeginTxFunc(ctx, d.conn, pgx.TxOptions{IsoLevel: pgx.RepeatableRead}, func(pgx.Tx) error {
		return d.saveRows(ctx, next)
	})
	if err == nil {
		d.followed = next
	}
	return err
}

func (d *savedDatabase) saveRows(ctx context.Context, next followedDatabase) error {
	written, complete, err := d.takeCommitted(ctx)
	if err != nil {
		return err
	}
	rows, _ := d.conn.Query(ctx, followedSQL)
	tables, err := pgx.CollectRows(rows, pgx.RowToStructByPos[followedTable])
	if err != nil {
		return err
	}
	for _, t := range tables {
		name := tableIn(d.nameInState(), t.Name)
		next.stamps[name] = t.Stamp
		changes := written[t.ID].entries()
		if !complete || t.Stamp == "" || t.Stamp != d.followed.stamps[name] {
			next.state.SetText(headerOf+name, strings.Join(t.Columns, "\x00"))
			changes, err = d.differenceTo(ctx, t, next.state.Entries(rowsOf+name))
		}
		if err != nil {
			return fmt.Errorf("read %s: %w", t.Name, err)
		}
		next.state.Change(rowsOf+name, changes)
		if saved := d.tables[t.ID]; saved != nil && len(changes) > 0 {
			saved.small = false // its copy is out of date
		}
	}
	for name := range d.followed.stamps {
		if _, exists := next.stamps[name]; !exists {
			delete(next.state, headerOf+name)
			delete(next.state, rowsOf+name)
		}
	}
	var finish string
	err = d.conn.QueryRow(ctx, finishSQL).Scan(&finish)
	next.state.SetText(finishOf+d.nameInState(), finish)
	return err
}

// placeKey sorts rows in their physical order.
func placeKey(at pgtype.TID) string {
	return string(binary.BigEndian.AppendUint16(binary.BigEndian.AppendUint32(nil, at.BlockNumber), at.OffsetNumber))
}

// versions count how many more of each row there are in its place, so the order of the log does not matter.
type versions map[store.Entry]int

func (v versions) note(row *string, at pgtype.TID, n int) {
	if row != nil {
		v[store.Entry{Key: placeKey(at), Value: *row}] += n
	}
}

func (v versions) entries() []store.Entry {
	var removed, added []store.Entry
	for e, n := range v {
		if n < 0 {
			removed = append(removed, store.Entry{Key: e.Key})
		} else if n > 0 {
			added = append(added, e)
		}
	}
	return append(removed, added...)
}

// takeCommitted empties the log without waiting for open transactions, and leaves a mark in it. The log is complete if
// it still had the last mark: a test suite may empty the tables of all schemas.
func (d *savedDatabase) takeCommitted(ctx context.Context) (written map[uint32]versions, complete bool, _ error) {
	written = map[uint32]versions{}
	var id uint32
	var before, after *string
	var oldAt, newAt pgtype.TID
	rows, _ := d.conn.Query(ctx, `WITH mark AS (INSERT INTO idemstorm_snapshot.log (relation) VALUES (0))
		DELETE FROM idemstorm_snapshot.log RETURNING relation, old, new, old_at, new_at`)
	_, err := pgx.ForEachRow(rows, []any{&id, &before, &after, &oldAt, &newAt}, func() error {
		if written[id] == nil {
			written[id] = versions{}
		}
		written[id].note(before, oldAt, -1)
		written[id].note(after, newAt, 1)
		return nil
	})
	return written, written[0] != nil, err
}

// differenceTo reads a whole table, and returns how it differs from its saved rows.
func (d *savedDatabase) differenceTo(ctx context.Context, t followedTable, saved []store.Entry) (changes []store.Entry, _ error) {
	unseen := map[string]string{}
	for _, e := range saved {
		unseen[e.Key] = e.Value
	}
	var at pgtype.TID
	var text string
	rows, _ := d.conn.Query(ctx, `SELECT ctid, (t.*)::text FROM ONLY `+t.Name+` AS t`, pgx.QueryExecModeDescribeExec)
	_, err := pgx.ForEachRow(rows, []any{&at, &text}, func() error {
		key := placeKey(at)
		if unseen[key] != text {
			changes = append(changes, store.Entry{Key: key, Value: text})
		}
		delete(unseen, key)
		return nil
	})
	for key := range unseen {
		changes = append(changes, store.Entry{Key: key})
	}
	return changes, err
}
