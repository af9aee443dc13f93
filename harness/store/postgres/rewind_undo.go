package pgstore

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/idemstorm/idemstorm/harness/store"
)

// vacuumAfter is how many rewinds leave their dead rows behind.
const vacuumAfter = 50

var errMoved = errors.New("a changed row is not where the log says")

// tableWrites are the net writes to one table. They are counts, so the order of the log does not matter.
type tableWrites struct {
	rows   map[string]int // by the text of a row: how many more there are
	places map[string]int // the same by ctid
}

// note counts a version of a row, which may be nil.
func (w tableWrites) note(row, place *string, n int) {
	if row != nil {
		w.rows[*row] += n
		w.places[*place] += n
	}
}

// texts lists the added rows for the sign 1, and the removed ones for -1.
func (w tableWrites) texts(sign int) (rows []string) {
	for _, row := range slices.Sorted(maps.Keys(w.rows)) {
		for range sign * w.rows[row] {
			rows = append(rows, row)
		}
	}
	return rows
}

// reorders reports whether a row of the checkpoint has left its place.
func (w tableWrites) reorders() bool {
	return len(w.texts(-1)) > 0 || slices.ContainsFunc(slices.Collect(maps.Values(w.places)), func(n int) bool { return n < 0 })
}

func (d *savedDatabase) rewind(ctx context.Context) (undone []store.RowChange, err error) {
	if err := d.watch(ctx, true); err != nil {
		return nil, err
	}
	for _, where := range []string{"ctid = ANY ($2::text[]::tid[])", "$2::text[] IS NOT NULL"} { // VACUUM FULL moves rows
		err = pgx.BeginFunc(ctx, d.conn, func(pgx.Tx) (err error) {
			undone, err = d.undo(ctx, where)
			return err
		})
		if !errors.Is(err, errMoved) {
			break
		}
	}
	if err != nil {
		return nil, err
	}
	d.reconnected = false
	d.vacuum(ctx)
	return undone, nil
}

// takeLog empties the log, once no transaction that has written is open. A worker that writes meanwhile waits for the
// whole table, so it does not miss a row that is replaced.
func (d *savedDatabase) takeLog(ctx context.Context) (map[uint32]tableWrites, error) {
	rows, _ := d.conn.Query(ctx, `SELECT DISTINCT relation FROM idemstorm_snapshot.log`)
	ids, err := pgx.CollectRows(rows, pgx.RowTo[uint32])
	if err != nil {
		return nil, err
	}
	var tables strings.Builder
	for _, id := range ids {
		if t := d.tables[id]; t != nil {
			tables.WriteString("ONLY " + t.Name + ", ")
		}
	}
	if err := d.execute(ctx, "LOCK "+tables.String()+"idemstorm_snapshot.log IN SHARE ROW EXCLUSIVE MODE"); err != nil {
		return nil, err
	}
	written := map[uint32]tableWrites{}
	var id uint32
	var before, after, oldAt, newAt *string
	rows, _ = d.conn.Query(ctx, `DELETE FROM idemstorm_snapshot.log RETURNING relation, old, new, old_at::text, new_at::text`)
	_, err = pgx.ForEachRow(rows, []any{&id, &before, &after, &oldAt, &newAt}, func() error {
		if written[id].rows == nil {
			written[id] = tableWrites{map[string]int{}, map[string]int{}}
		}
		written[id].note(before, oldAt, -1)
		written[id].note(after, newAt, 1)
		return nil
	})
	return written, err
}

const (
	valuesSQL = `SELECT idemstorm_snapshot.values_of(r::%s) FROM unnest($1::text[]) AS r`
	insertSQL = `INSERT INTO %s (%s) OVERRIDING SYSTEM VALUE SELECT %[2]s FROM unnest($1::text[]::%[1]s[])`
	// loggedText is the row t of a table as the log has it. A trigger sees a virtual column as null.
	loggedText = `idemstorm_snapshot.text_of(json_populate_record(t.*, (SELECT coalesce(json_object_agg(attname, NULL::int), '{}')
	FROM pg_attribute JOIN pg_type ON typrelid = attrelid WHERE pg_type.oid = pg_typeof(NULL::%[1]s) AND attgenerated = 'v')))`
	// deleteSQL removes as many of equal rows as were added.
	deleteSQL = `DELETE FROM ONLY %[1]s WHERE ctid = ANY (ARRAY(
	SELECT unnest(places[:n])
	FROM (SELECT ` + loggedText + `, array_agg(ctid ORDER BY ctid DESC) FROM ONLY %[1]s AS t WHERE %[2]s GROUP BY 1)
		AS found (whole, places)
	JOIN (SELECT whole, count(*)::int AS n FROM unnest($1::text[]) AS whole GROUP BY 1) AS added USING (whole)))`
)

// undo replaces the changed rows. where finds the added ones. A small table whose order has changed is filled again:
// a query without ORDER BY then finds the same row first. COPY keeps the order, and INSERT may not.
func (d *savedDatabase) undo(ctx context.Context, where string) (undone []store.RowChange, err error) {
	written, err := d.takeLog(ctx)
	if err != nil {
		return nil, err
	}
	var refilled []*savedTable
	batch := &pgx.Batch{}
	describe := func(t *savedTable, texts []string, added bool) {
		if len(texts) == 0 {
			return
		}
		batch.Queue(fmt.Sprintf(valuesSQL, t.Name), texts).Query(func(rows pgx.Rows) error {
			values, err := pgx.CollectRows(rows, pgx.RowTo[json.RawMessage])
			for _, row := range values {
				undone = append(undone, store.RowChange{Table: t.Shown, Key: t.Key, Added: added, Row: row})
			}
			return err
		})
	}
	for _, id := range slices.Sorted(maps.Keys(d.tables)) {
		t, w := d.tables[id], written[id]
		added, removed := w.texts(1), w.texts(-1)
		describe(t, removed, false)
		describe(t, added, true)
		if t.small && (w.reorders() || t.Unlogged && d.reconnected) {
			refilled = append(refilled, t)
			batch.Queue(`DELETE FROM ONLY ` + t.Name)
			continue
		}
		if len(added) > 0 {
			places := slices.Collect(maps.Keys(w.places))
			batch.Queue(fmt.Sprintf(deleteSQL, t.Name, where), added, places).Exec(func(tag pgconn.CommandTag) error {
				if int(tag.RowsAffected()) != len(added) {
					return fmt.Errorf("%s: %w", t.Shown, errMoved)
				}
				return nil
			})
		}
		if len(removed) > 0 {
			batch.Queue(fmt.Sprintf(insertSQL, t.Name, t.Columns), removed)
		}
	}
	if batch.Len() == 0 {
		return nil, nil
	}
	err = d.withoutAlwaysTriggers(ctx, slices.Collect(maps.Keys(written)), func() error { return d.writeBack(ctx, batch, refilled) })
	return undone, err
}

// writeBack sends the statements of undo, and fills the tables that they have emptied.
func (d *savedDatabase) writeBack(ctx context.Context, batch *pgx.Batch, refilled []*savedTable) error {
	if err := d.conn.SendBatch(ctx, batch).Close(); err != nil {
		return err
	}
	for _, t := range refilled {
		t.refills++
		sql := fmt.Sprintf(`COPY %s (%s) FROM STDIN`, t.Name, t.Columns)
		if _, err := d.conn.PgConn().CopyFrom(ctx, bytes.NewReader(t.copy), sql); err != nil {
			return fmt.Errorf("fill %s: %w", t.Shown, err)
		}
	}
	return nil
}

// vacuum removes dead rows now and then. FULL keeps the order, and leaves no gaps that later rows would fill. A failure
// only costs time.
func (d *savedDatabase) vacuum(ctx context.Context) {
	if d.rewinds++; d.rewinds%vacuumAfter == 0 {
		_ = d.execute(ctx, "VACUUM (TRUNCATE false) idemstorm_snapshot.log")
	}
	for _, t := range d.tables {
		if t.refills >= vacuumAfter {
			t.refills = 0
			_ = d.execute(ctx, "VACUUM (FULL, SKIP_LOCKED) "+t.Name)
		}
	}
}
