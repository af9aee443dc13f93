package mysqlstore

import (
	"context"
	"maps"
	"regexp"
	"strings"

	"github.com/idemstorm/idemstorm/harness/store"
)

// nextIDClause is in the statement of a table, but no part of its schema.
var nextIDClause = regexp.MustCompile(`( ENGINE=\w+) AUTO_INCREMENT=\d+`)

// Reload implements store.Reloader. It rewinds to a checkpoint that has the rows of the state.
func (s *Store) Reload(ctx context.Context, first, next store.State) error {
	if s.Server == nil {
		return store.ErrCannotRewind
	}
	schemaOf := func(state store.State) string { return nextIDClause.ReplaceAllString(state.Text(schemaPart), "$1") }
	if schemaOf(first) != schemaOf(next) {
		return store.ErrOtherSchema
	}
	c, err := s.emptyCheckpoint()
	if err != nil {
		return err
	}
	defer c.Close(ctx)
	if err := c.follow(ctx); err != nil {
		return err
	}
	for _, name := range next.Names(rowsOf) {
		if t := c.tables[name]; t == nil || !t.take(next.Entries(rowsOf+name)) {
			return store.ErrOtherSchema
		}
	}
	if _, err := c.Rewind(ctx); err != nil {
		return err
	}
	return inSession(ctx, c.db, func(s *session) { s.raiseCounters(c, next.Text(countersPart)) })
}

// take makes the rows of a state the saved ones, and reports whether they fit the table.
func (t *savedTable) take(entries []store.Entry) (fit bool) {
	t.saved = rowsByKey{}
	for _, e := range entries {
		rows := decodeRows(e.Value, len(t.columns))
		for _, row := range rows {
			if len(row) != len(t.columns) || t.keyOf(row) != e.Key {
				return false
			}
		}
		t.saved[e.Key] = rows
	}
	return true
}

// raiseCounters runs the statements of readCounters, but lets no number go back.
func (s *session) raiseCounters(c *checkpoint, statements string) {
	before := s.nextIDs(c.written)
	s.unlogged(func() {
		s.execute("USE " + quoted(c.written.database))
		for statement := range strings.Lines(statements) {
			s.execute(statement)
		}
		now := s.nextIDs(c.written)
		maps.DeleteFunc(before, func(name string, next uint64) bool { return now[name] >= next })
		for name, next := range before {
			s.setNextID(c.tables[name], next)
		}
	})
}
