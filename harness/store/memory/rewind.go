package memory

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/idemstorm/idemstorm/harness/store"
)

// idColumn holds the id in a row that a rewind has undone.
const idColumn = "_id"

type checkpoint struct {
	of   *tables
	kept map[address]json.RawMessage
}

// Checkpoint implements store.Rewinder.
func (t *tables) Checkpoint(context.Context) (store.Checkpoint, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return checkpoint{t, maps.Collect(maps.All(t.rows))}, nil
}

// Rewind implements store.Checkpoint.
func (c checkpoint) Rewind(context.Context) ([]store.RowChange, error) {
	c.of.mu.Lock()
	defer c.of.mu.Unlock()
	last := c.of.rows
	c.of.rows = maps.Clone(c.kept)
	if c.of.asKeys {
		return nil, nil
	}
	removed, errOld := onlyIn(c.kept, last, false)
	added, errNew := onlyIn(last, c.kept, true)
	return append(removed, added...), errors.Join(errOld, errNew)
}

// Advance implements store.Advancer. A state has a part for each table.
func (c checkpoint) Advance(context.Context) (store.State, error) {
	c.of.mu.Lock()
	defer c.of.mu.Unlock()
	clear(c.kept)
	state := store.State{}
	for at, row := range c.of.rows {
		c.kept[at] = row
		state.Change(at.table, []store.Entry{{Key: at.id, Value: string(row)}})
	}
	return state, nil
}

// Restore implements store.Restorer.
func (t *tables) Restore(_ context.Context, state store.State) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.rows = map[address]json.RawMessage{}
	for table := range state {
		for _, e := range state.Entries(table) {
			t.rows[address{table, e.Key}] = json.RawMessage(e.Value)
		}
	}
	return nil
}

// Reload implements store.Reloader.
func (t *tables) Reload(ctx context.Context, _, next store.State) error { return t.Restore(ctx, next) }

// Close implements store.Checkpoint.
func (checkpoint) Close(context.Context) error { return nil }

// onlyIn lists the rows that the others lack, or have with other values.
func onlyIn(rows, others map[address]json.RawMessage, added bool) (changes []store.RowChange, _ error) {
	for at, row := range rows {
		if slices.Equal(row, others[at]) {
			continue
		}
		columns := map[string]any{idColumn: at.id}
		err := json.Unmarshal(row, &columns)
		if err == nil {
			row, err = json.Marshal(columns)
		}
		if err != nil {
			return nil, fmt.Errorf("row %s of %s: %w", at.id, at.table, err)
		}
		changes = append(changes, store.RowChange{Table: at.table, Key: []string{idColumn}, Added: added, Row: row})
	}
	return changes, nil
}
