package compete

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// Changes are the rows that differ after a trial. An updated row is there twice: as it was, and as an added row.
type Changes []store.RowChange

// RowID names a row by its table and its primary key.
func RowID(row store.RowChange) string {
	id := row.Table
	for _, column := range row.Key {
		id += " " + delta.At(row.Row, column).JSON()
	}
	return id
}

// Updates yields each row that was there before and is still there, with its later values.
func (c Changes) Updates(yield func(old store.RowChange, now []byte) bool) {
	later := map[string][]byte{}
	for _, row := range slices.Backward(c) {
		if row.Added {
			later[RowID(row)] = row.Row
		}
	}
	for _, old := range c {
		now, stays := later[RowID(old)]
		if !old.Added && stays && !yield(old, now) {
			return
		}
	}
}

// After returns the later values of a row, which are its old values if it has not changed.
func (c Changes) After(old store.RowChange) []byte {
	id := RowID(old)
	for _, now := range c {
		if now.Added && RowID(now) == id {
			return now.Row
		}
	}
	return old.Row
}

// Since returns the changes as if some edits had been there from the beginning. If an edit sets a stock from 60 to 3,
// and a job then takes 3, the stock goes from 3 to 0.
func (c Changes) Since(edited Changes) Changes {
	if len(edited) == 0 {
		return c
	}
	c = slices.Clone(c)
	for i, old := range c {
		if !old.Added {
			c[i].Row = edited.After(old)
		}
	}
	return c
}

func (c Changes) has(row store.RowChange) bool {
	return slices.ContainsFunc(c, func(other store.RowChange) bool { return RowID(other) == RowID(row) })
}

// byKey selects one row for an edit.
func byKey(row store.RowChange) capture.Group {
	return capture.Group{Table: row.Table, Row: row.Row, By: row.Key}
}
