package mysqlstore

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/store"
)

// The parts of a state.
const (
	schemaPart   = "schema"   // see savedSchema
	countersPart = "counters" // statements, one on a line
	rowsOf       = "rows "    // and the name of a table. An entry has the rows under one key; see keyOf
)

// Advance implements store.Advancer.
func (c *checkpoint) Advance(ctx context.Context) (store.State, error) {
	if err := c.followCommitted(ctx, false); err != nil {
		return nil, err
	}
	for name, t := range c.tables {
		if err := c.advance(ctx, t); err != nil {
			return nil, fmt.Errorf("table %s: %w", name, err)
		}
	}
	err := inSession(ctx, c.db, func(s *session) {
		if c.listings != c.written.listings {
			encoded, _ := json.Marshal(s.readSchema(c.written)) // it has only texts
			c.state.SetText(schemaPart, string(encoded))
		}
		c.state.SetText(countersPart, s.readCounters(c.written))
	})
	c.listings = c.written.listings
	return maps.Clone(c.state), err
}

func (c *checkpoint) advance(ctx context.Context, t *savedTable) error {
	added, removed, err := t.difference(ctx, c.db)
	if err != nil {
		return err
	}
	t.anyRow, t.writtenKeys = false, nil
	if t.saved == nil {
		t.saved = rowsByKey{}
	}
	var keys []string
	for _, row := range removed {
		key := t.keyOf(row)
		keys = append(keys, key)
		t.saved[key] = t.saved[key][1:]
		if len(t.saved[key]) == 0 {
			delete(t.saved, key)
		}
	}
	for _, row := range added {
		key := t.keyOf(row)
		keys = append(keys, key)
		t.saved[key] = append(t.saved[key], row)
	}
	if c.state[rowsOf+t.Name] == nil {
		keys = slices.Collect(maps.Keys(t.saved))
	}
	slices.Sort(keys)
	var changes []store.Entry
	for _, key := range slices.Compact(keys) {
		changes = append(changes, store.Entry{Key: key, Value: encodeRows(t.saved[key])})
	}
	c.state.Change(rowsOf+t.Name, changes)
	return nil
}

// encodeRows writes each value as its length, a colon and its bytes. NULL has no length.
func encodeRows(rows []savedRow) string {
	var text []byte
	for _, value := range slices.Concat(rows...) {
		if value.Valid {
			text = strconv.AppendInt(text, int64(len(value.String)), 10)
		}
		text = append(append(text, ':'), value.String...)
	}
	return string(text)
}

func decodeRows(text string, columns int) []savedRow {
	var values savedRow
	for text != "" {
		length, rest, _ := strings.Cut(text, ":")
		n, err := strconv.Atoi(length)
		values = append(values, sql.NullString{String: rest[:n], Valid: err == nil})
		text = rest[n:]
	}
	return slices.Collect(slices.Chunk(values, columns))
}

// Restore implements store.Restorer.
func (s *Store) Restore(ctx context.Context, state store.State) error {
	if s.Server == nil {
		return store.ErrCannotRewind
	}
	var schema savedSchema
	if err := json.Unmarshal([]byte(state.Text(schemaPart)), &schema); err != nil {
		return err
	}
	c, err := s.emptyCheckpoint()
	if err != nil {
		return err
	}
	defer c.Close(ctx)
	main := c.written.database
	return inSession(ctx, c.db, func(s *session) {
		s.execute("SET sql_log_bin = 0")
		s.createDatabases(main, schema)
		s.create(main, schema.Objects)
		s.fillTables(c.written, state)
		s.create(main, schema.Triggers)
		for statement := range strings.Lines(state.Text(countersPart)) {
			s.execute(statement)
		}
	})
}

func (s *session) fillTables(of *mysqlServer, state store.State) {
	if s.err == nil {
		s.err = of.findLog(s.ctx)
	}
	var tables map[string]*mysqlTable
	if s.err == nil {
		tables, s.err = of.listTables(s.ctx)
	}
	s.execute("BEGIN")
	for name, table := range tables {
		var rows []savedRow
		for _, e := range state.Entries(rowsOf + name) {
			rows = append(rows, decodeRows(e.Value, len(table.columns))...)
		}
		t := &savedTable{mysqlTable: table}
		t.definition = s.define(t)
		if s.err == nil {
			s.insert(t, rows)
		}
	}
	s.execute("COMMIT")
}
