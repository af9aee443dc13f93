package pgstore

import (
	"bytes"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

//go:embed rewind.sql
var undoLogSQL string

// A table of at most this size is copied, so that its rows get their order back too.
const (
	smallRows  = 500
	smallBytes = 256 << 10
)

// savedDatabase is the checkpoint of one database.
type savedDatabase struct {
	config *pgx.ConnConfig
	prefix string // of the names of its tables
	conn   *pgx.Conn

	tables      map[uint32]*savedTable // nil until the log exists
	rewinds     int
	reconnected bool // a crash may have emptied the unlogged tables
	followed    followedDatabase
}

// savedTable is a table or partition with triggers.
type savedTable struct {
	ID       uint32
	Name     string   // with its schema
	Shown    string   // as people write it; for a partition, the partitioned table
	Columns  string   // those that can be written
	Key      []string // columns of the primary key
	Unlogged bool

	small   bool
	copy    []byte // of a small table: its rows in their physical order, as COPY writes them
	refills int
}

// rewindSessionSQL lets no trigger and no foreign key act, and the capture leave the writes out. The session gives way
// in a deadlock, and ends an autovacuum at once. A crash must not undo a rewind.
const rewindSessionSQL = postgresSessionSQL + `; SET session_replication_role = replica; SET idemstorm.restoring = on;
SET deadlock_timeout = '2ms'; SET synchronous_commit = local; SET client_min_messages = warning; SET row_security = off`

func (d *savedDatabase) connect(ctx context.Context) error {
	const insufficientPrivilege = "42501"
	conn, err := pgx.ConnectConfig(ctx, d.config)
	if err != nil {
		return err
	}
	var schema string
	if _, err = conn.Exec(ctx, rewindSessionSQL+"; SET "+strings.Join(postgresFormats, "; SET ")); err == nil {
		err = conn.QueryRow(ctx, ownSchemaSQL).Scan(&schema)
	}
	if hasCode(err, insufficientPrivilege) || schema != "" {
		err = fmt.Errorf("%w: that needs a superuser and a database of the test", store.ErrCannotRewind)
	}
	if err != nil {
		return errors.Join(err, conn.Close(ctx))
	}
	d.conn, d.reconnected = conn, d.tables != nil
	return nil
}

// use runs f with a connection. It runs f again if a lock was in its way, or if a fault has ended the last connection.
func (d *savedDatabase) use(ctx context.Context, f func() error) error {
	const deadlock = "40P01"
	gaveWay := func(err error) bool { return isLocked(err) || hasCode(err, deadlock) }
	if d.conn != nil {
		if err := capture.WhileLocked(ctx, store.RewindPatience, gaveWay, f); err == nil || !d.conn.IsClosed() {
			return err
		}
	}
	if err := d.connect(ctx); err != nil {
		return err
	}
	return capture.WhileLocked(ctx, store.RewindPatience, gaveWay, f)
}

func hasCode(err error, code string) bool {
	refused, ok := errors.AsType[*pgconn.PgError](err)
	return ok && refused.Code == code
}

// execute runs statements in one transaction.
func (d *savedDatabase) execute(ctx context.Context, sql string) error {
	_, err := d.conn.Exec(ctx, sql)
	return err
}

// close makes the triggers do nothing. Dropping them would have to wait for the service.
func (d *savedDatabase) close(ctx context.Context) {
	const idle = `CREATE OR REPLACE FUNCTION idemstorm_snapshot.note() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END'`
	if d.tables != nil {
		_ = d.use(ctx, func() error { return d.execute(ctx, idle) }) // the server may be gone
	}
	if d.conn != nil {
		_ = d.conn.Close(ctx)
	}
}

const (
	writtenColumns = `FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND attgenerated = ''`

	watchedSQL = `SELECT c.oid, coalesce((SELECT tgenabled::text FROM pg_trigger WHERE tgrelid = c.oid AND tgname = 'zz_idemstorm'), '')
FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE c.oid >= 16384 AND c.relkind = 'r' AND ` + ofService + ` AND (SELECT true ` + writtenColumns + ` LIMIT 1)`

	savedTableSQL = `SELECT c.oid, format('%I.%I', n.nspname, c.relname), coalesce(pg_partition_root(c.oid), c.oid)::regclass::text,
       (SELECT string_agg(quote_ident(attname), ', ' ORDER BY attnum) ` + writtenColumns + `),
       ARRAY (SELECT attname::text FROM pg_index i JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum = ANY (i.indkey)
              WHERE i.indrelid = c.oid AND i.indisprimary ORDER BY attnum),
       c.relpersistence = 'u'
FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE c.oid = $1`

	addTriggersSQL = `
CREATE TRIGGER zz_idemstorm AFTER INSERT OR UPDATE OR DELETE ON %[1]s FOR EACH ROW
    WHEN (current_setting('idemstorm.restoring', true) IS DISTINCT FROM 'on') EXECUTE FUNCTION idemstorm_snapshot.note();
CREATE TRIGGER zz_idemstorm_truncate BEFORE TRUNCATE ON %[1]s EXECUTE FUNCTION idemstorm_snapshot.note();`
	enableTriggersSQL = `ALTER TABLE %s ENABLE ALWAYS TRIGGER zz_idemstorm, ENABLE ALWAYS TRIGGER zz_idemstorm_truncate;`

	// noteRowsSQL notes the rows of a table as inserted ones.
	noteRowsSQL = `DELETE FROM idemstorm_snapshot.log WHERE relation = %[2]d;
INSERT INTO idemstorm_snapshot.log (relation, new, new_at) SELECT %[2]d, ` + loggedText + `, ctid FROM ONLY %[1]s AS t`
)

// The states of a trigger in watchedSQL.
const (
	noTrigger   = ""
	firesAlways = "A"
)

// watch gives each new table its triggers. late says that the checkpoint is older than such a table.
func (d *savedDatabase) watch(ctx context.Context, late bool) error {
	if d.tables == nil {
		if err := d.execute(ctx, strings.ReplaceAll(undoLogSQL, "FORMATS", "SET "+strings.Join(postgresFormats, " SET "))); err != nil {
			return fmt.Errorf("create the log of changed rows: %w", err)
		}
		d.tables = map[uint32]*savedTable{}
	}
	var id uint32
	var state string
	triggers := map[uint32]string{}
	rows, _ := d.conn.Query(ctx, watchedSQL)
	if _, err := pgx.ForEachRow(rows, []any{&id, &state}, func() error { triggers[id] = state; return nil }); err != nil {
		return err
	}
	for id, t := range d.tables {
		if triggers[id] == firesAlways {
			continue
		}
		if wasEmpty := t.small && len(t.copy) == 0; late && !wasEmpty {
			return fmt.Errorf("the service has dropped %s or disabled its triggers; %w", t.Shown, store.ErrTableGone)
		}
		delete(d.tables, id)
	}
	for id, state := range triggers {
		if d.tables[id] == nil {
			if err := d.watchTable(ctx, id, state, late); err != nil {
				return err
			}
		}
	}
	return nil
}

func (d *savedDatabase) watchTable(ctx context.Context, id uint32, trigger string, late bool) error {
	rows, _ := d.conn.Query(ctx, savedTableSQL, id)
	t, err := pgx.CollectOneRow(rows, pgx.RowToAddrOfStructByPos[savedTable])
	if err != nil {
		return err
	}
	sql := "SET LOCAL synchronous_commit = off;" // the caller's next commit waits for the disk
	if trigger == noTrigger {
		sql += fmt.Sprintf(addTriggersSQL, t.Name)
	}
	if trigger != firesAlways {
		sql += fmt.Sprintf(enableTriggersSQL, t.Name)
	}
	if t.Shown, t.small = d.prefix+t.Shown, late; late {
		sql += fmt.Sprintf(noteRowsSQL, t.Name, id) + "; SET LOCAL synchronous_commit = local"
	}
	if err := d.execute(ctx, sql); err != nil {
		return fmt.Errorf("add triggers to %s: %w", t.Shown, err)
	}
	d.tables[id] = t
	return nil
}

// save makes the present rows those of the checkpoint. No write can commit while the log is locked.
func (d *savedDatabase) save(ctx context.Context) error {
	if err := d.watch(ctx, false); err != nil {
		return err
	}
	return pgx.BeginFunc(ctx, d.conn, func(pgx.Tx) error {
		if err := d.execute(ctx, `TRUNCATE idemstorm_snapshot.log; SET LOCAL enable_seqscan = on`); err != nil {
			return err
		}
		for _, t := range d.tables {
			var rows smallBuffer
			sql := fmt.Sprintf(`COPY (SELECT %s FROM ONLY %s LIMIT %d) TO STDOUT`, t.Columns, t.Name, smallRows+1)
			tag, err := d.conn.PgConn().CopyTo(ctx, &rows, sql)
			if err != nil {
				return fmt.Errorf("read %s: %w", t.Shown, err)
			}
			if t.small = tag.RowsAffected() <= smallRows && rows.kept.Len() <= smallBytes; t.small {
				t.copy = rows.kept.Bytes()
			}
		}
		return nil
	})
}

// smallBuffer stops growing when it has more than smallBytes.
type smallBuffer struct{ kept bytes.Buffer }

func (b *smallBuffer) Write(p []byte) (int, error) {
	if b.kept.Len() <= smallBytes {
		b.kept.Write(p)
	}
	return len(p), nil
}
