package mysqlstore

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// smallTable is how many rows a table has at most that is built anew.
const smallTable = 500

// session runs statements on one connection until the first one fails.
type session struct {
	ctx  context.Context
	conn *sql.Conn
	err  error
}

// inSession closes the connection after an error, and so ends its locks, its transaction and its settings. The end of
// ctx does not stop it halfway: each wait for a lock is short.
func inSession(ctx context.Context, db *sql.DB, do func(*session)) error {
	conn, err := db.Conn(ctx)
	if err != nil {
		return err
	}
	s := &session{ctx: context.WithoutCancel(ctx), conn: conn}
	if do(s); s.err != nil {
		_ = conn.Raw(func(any) error { return driver.ErrBadConn })
		return s.err
	}
	return conn.Close()
}

func (s *session) execute(sql string, args ...any) {
	if s.err == nil {
		_, s.err = s.conn.ExecContext(s.ctx, sql, args...)
	}
}

func (s *session) query(sql string, args ...any) (rows [][]string) {
	if s.err == nil {
		s.err = eachRow(s.ctx, s.conn, sql, func(v []string) error { rows = append(rows, slices.Clone(v)); return nil }, args...)
	}
	return rows
}

// unlogged hides statements from the captures. Together they must change no row.
func (s *session) unlogged(do func()) {
	s.execute("SET sql_log_bin = 0")
	do()
	s.execute("SET sql_log_bin = 1")
}

// definition is what a rewind must know of a table besides its columns.
type definition struct {
	generated map[string]bool
	indexed   bool      // by others than the primary key
	triggers  []trigger // in the order in which they fire
}

type trigger struct{ name, mode, statement string }

func (s *session) define(t *savedTable) *definition {
	d := &definition{generated: map[string]bool{}}
	for _, v := range s.query(`SELECT column_name, generation_expression, column_key FROM information_schema.columns
		WHERE table_schema = ? AND table_name = ?`, t.schema, t.bare) {
		d.generated[v[0]], d.indexed = v[1] != "", d.indexed || v[2] != "" && v[2] != "PRI"
	}
	for _, name := range s.query(`SELECT trigger_name FROM information_schema.triggers
		WHERE event_object_schema = ? AND event_object_table = ? ORDER BY action_order`, t.schema, t.bare) {
		for _, v := range s.query("SHOW CREATE TRIGGER " + quoted(t.schema, name[0])) {
			d.triggers = append(d.triggers, trigger{v[0], v[1], v[2]})
		}
	}
	if s.err != nil {
		return nil
	}
	return d
}

// restore puts the rows back. It locks the table if it can, so that a worker of the service sees no state in between.
func (t *savedTable) restore(ctx context.Context, db *sql.DB) error {
	return inSession(ctx, db, func(s *session) {
		if t.definition == nil {
			if t.definition = s.define(t); s.err != nil {
				return
			}
		}
		if t.inUse && len(t.definition.triggers) == 0 {
			s.execute("BEGIN")
			s.undo(t)
			s.execute("COMMIT")
			return
		}
		if s.execute("LOCK TABLES " + t.quoted() + " WRITE"); s.err != nil {
			t.inUse = isLocked(s.err)
			return
		}
		s.withoutTriggers(t, func() {
			if sameKeys := s.undo(t); len(t.saved) <= smallTable && !t.versioned && (t.definition.indexed || !sameKeys) {
				s.unlogged(func() { s.rebuild(t) })
			}
		})
		s.execute("UNLOCK TABLES")
	})
}

// withoutTriggers drops the triggers of a locked table for a while, since no setting turns them off.
func (s *session) withoutTriggers(t *savedTable, do func()) {
	var dropped []trigger
	for _, tr := range t.definition.triggers {
		if s.unlogged(func() { s.execute("DROP TRIGGER " + quoted(t.schema, tr.name)) }); s.err == nil {
			dropped = append(dropped, tr)
		}
	}
	do()
	failed := s.err
	s.err = nil
	for _, tr := range dropped {
		s.execute("USE " + quoted(t.schema))
		s.execute("SET sql_mode = ?", tr.mode)
		s.unlogged(func() { s.execute(tr.statement) })
		s.execute("SET sql_mode = " + rewindMode)
	}
	s.err = errors.Join(failed, s.err)
}

// undo replaces the rows that differ, and reports whether their keys stay the same.
func (s *session) undo(t *savedTable) (sameKeys bool) {
	var added, removed []savedRow
	if s.err == nil {
		added, removed, s.err = t.difference(s.ctx, s.conn)
	}
	for _, row := range added {
		condition, args := t.matching([]savedRow{row})
		s.execute("DELETE FROM "+t.quoted()+" WHERE "+condition+" LIMIT 1", args...)
		if count := s.query("SELECT ROW_COUNT()"); s.err == nil && count[0][0] != "1" {
			s.err = errors.New("a new row cannot be found by its values")
		}
	}
	s.insert(t, removed)
	return slices.EqualFunc(added, removed, func(a, b savedRow) bool { return t.keyOf(a) == t.keyOf(b) })
}

func (s *session) insert(t *savedTable, rows []savedRow) {
	for some := range slices.Chunk(rows, rowsAtOnce) {
		var columns []string
		var args []any
		for n, row := range some {
			for i, c := range t.columns {
				if t.definition.generated[c.name] {
					continue
				}
				if args = append(args, c.argument(row[i])); n == 0 {
					columns = append(columns, quoted(c.name))
				}
			}
		}
		values := strings.Repeat(",("+strings.Repeat(",?", len(columns))[1:]+")", len(some))[1:]
		s.execute("INSERT INTO "+t.quoted()+" ("+strings.Join(columns, ", ")+") VALUES "+values, args...)
	}
}

// rebuild fills a locked table anew with the rows that it has. The server keeps deleted rows for a while, and locks
// them as if they were there: the next request with the same key would meet them.
func (s *session) rebuild(t *savedTable) {
	rows, next := rowsByKey{}, s.nextID(t)
	if s.err == nil {
		s.err = t.read(s.ctx, s.conn, rows, "TRUE")
	}
	s.execute("TRUNCATE " + t.quoted())
	if next > 0 {
		s.setNextID(t, next)
	}
	var all []savedRow
	for _, key := range slices.Sorted(maps.Keys(rows)) {
		all = append(all, rows[key]...)
	}
	s.insert(t, all)
	t.anyRow = t.anyRow || s.err != nil
}

const freshStatisticsSQL = "SET autocommit = 1 /*!80003 , information_schema_stats_expiry = 0 */"

// nextID is 0 for a table without AUTO_INCREMENT.
func (s *session) nextID(t *savedTable) (next uint64) {
	if t.counter == "" {
		return 0
	}
	s.execute(freshStatisticsSQL)
	const sql = "SELECT auto_increment FROM information_schema.tables WHERE table_schema = ? AND table_name = ?"
	for _, v := range s.query(sql, t.schema, t.bare) {
		next, _ = strconv.ParseUint(v[0], 10, 64) // NULL before the first row
	}
	return next
}

func (s *session) setNextID(t *savedTable, next uint64) {
	s.execute(fmt.Sprintf("ALTER TABLE %s AUTO_INCREMENT = %d", t.quoted(), next))
}
