package pgstore

import (
	"context"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// postgresLog is how far the log of a database has been read. Reading deletes nothing: it leaves no dead rows, works on
// a server that cannot commit, and cannot be undone by a crash.
type postgresLog struct {
	installed bool
	follows   bool // an event trigger watches new tables
	// A crash can make the server use the ids of lost transactions again. So a new connection starts at the zero
	// position, and leaves out what was returned.
	position snapshot
	returned map[transaction]struct{}
	tables   map[uint32]postgresTable // as last seen; a table may be dropped before its changes are read
}

// snapshot says which transactions had not ended at a read.
type snapshot struct {
	from int64
	open []int64 // those below from
}

type transaction struct{ id, began int64 }

// entry is a row of the log. That of a call of pg_notify has no relation: name is its channel, file its process, and
// after its payload behind one character.
type entry struct {
	tx            transaction
	relation      uint32
	schema, name  string
	file          uint32
	oldAt, newAt  pgtype.TID
	before, after []byte
}

const (
	positionSQL = `SELECT txid_snapshot_xmax(s), ARRAY(SELECT txid_snapshot_xip(s)) FROM txid_current_snapshot() AS s`
	entriesSQL  = `SELECT tx, began, relation, schema_name, table_name, coalesce(file, 0), old_at, new_at, old_row, new_row
		FROM OWN_log WHERE tx >= $1 OR tx = ANY ($2) ORDER BY at`
)

func (d *postgresDatabase) readLog(ctx context.Context, begun bool) ([]effect.Change, error) {
	if err := d.prepare(ctx, begun); err != nil {
		return nil, err
	}
	entries, position, err := d.newEntries(ctx)
	if err != nil {
		return nil, err
	}
	if d.log.follows && slices.ContainsFunc(entries, func(e entry) bool { return e.before == nil && e.after == nil }) {
		d.log.follows = false // the event trigger has failed
		return d.readLog(ctx, begun)
	}
	if err := d.describeWritten(ctx, entries); err != nil {
		return nil, err
	}
	if d.log.returned == nil {
		d.log.returned = map[transaction]struct{}{}
	}
	var changes []effect.Change
	type call struct {
		tx transaction
		pgconn.Notification
	}
	called := map[call]bool{} // PostgreSQL delivers equal messages of one transaction once
	inOrder(entries, func(e entry) {
		d.log.returned[e.tx] = struct{}{}
		tx := strconv.FormatInt(e.tx.id, 10)
		if e.relation == 0 {
			if c := (call{e.tx, pgconn.Notification{PID: e.file, Channel: e.name, Payload: string(e.after[1:])}}); !called[c] {
				called[c], changes = true, d.notifications.appendLogged(changes, tx, c.Notification)
			}
			return
		}
		d.triggers.written.Store(e.name, true)
		t, known := d.log.tables[e.relation]
		if !known {
			t.Table = capture.Table{Store: effect.Postgres, Name: d.tableName(e.schema, e.name)}
		}
		changes = t.AppendWrite(changes, tx, t.plain(e.before), t.plain(e.after))
	})
	d.log.position = position
	return d.notifications.appendHeard(changes), nil
}

func (d *postgresDatabase) newEntries(ctx context.Context) (entries []entry, next snapshot, err error) {
	batch := &pgx.Batch{}
	batch.Queue(`BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY`)
	batch.Queue(positionSQL).QueryRow(func(row pgx.Row) error { return row.Scan(&next.from, &next.open) })
	batch.Queue(d.own(entriesSQL), d.log.position.from, d.log.position.open).Query(func(rows pgx.Rows) error {
		var e entry
		var began time.Time
		into := []any{&e.tx.id, &began, &e.relation, &e.schema, &e.name, &e.file, &e.oldAt, &e.newAt, &e.before, &e.after}
		_, err := pgx.ForEachRow(rows, into, func() error {
			e.tx.began = began.UnixMicro()
			if _, returned := d.log.returned[e.tx]; !returned {
				entries = append(entries, e)
			}
			return nil
		})
		return err
	})
	batch.Queue(`COMMIT`)
	err = d.conn.SendBatch(ctx, batch).Close()
	return entries, next, err
}

// describeWritten looks up the present names and keys of the tables that have entries.
func (d *postgresDatabase) describeWritten(ctx context.Context, entries []entry) error {
	if len(entries) == 0 {
		return nil
	}
	written := map[uint32]bool{}
	for _, e := range entries {
		written[e.relation] = true
	}
	tables, err := d.describe(ctx, `c.oid = ANY ($1)`, slices.Collect(maps.Keys(written)))
	for _, t := range tables {
		d.log.tables[t.id] = t
	}
	return err
}

// inOrder visits the write that made a version of a row before the write that replaced it. The log can have them the
// other way round: rows are noted at the end of a statement, and a trigger of the service may write them again before.
func inOrder(entries []entry, visit func(entry)) {
	type version struct {
		tx   int64
		file uint32
		at   pgtype.TID
	}
	makers := map[version]int{}
	for i, e := range slices.Backward(entries) {
		if e.newAt.Valid {
			makers[version{e.tx.id, e.file, e.newAt}] = i
		}
	}
	visited := make([]bool, len(entries))
	var reach func(int)
	reach = func(i int) {
		if visited[i] {
			return
		}
		visited[i] = true
		e := entries[i]
		if maker, found := makers[version{e.tx.id, e.file, e.oldAt}]; found {
			reach(maker)
		}
		visit(e)
	}
	for i := range entries {
		reach(i)
	}
}
