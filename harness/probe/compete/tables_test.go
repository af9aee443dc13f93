package compete

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/tidwall/gjson"
	"github.com/tidwall/sjson"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// record is a row as JSON. Its key is the column id.
type record struct{ json string }

func (r *record) get(path string) gjson.Result { return gjson.Get(r.json, path) }

func (r *record) number(path string) int64 { return r.get(path).Int() }

func (r *record) set(path string, value any) {
	r.json, _ = sjson.Set(r.json, path, value) // the tests have only plain paths
}

func (r *record) add(path string, n int64) { r.set(path, r.number(path)+n) }

// tables are the data of a library, by their names. They implement Rows.
type tables map[string][]*record

// tablesOf reads JSON such as {"titles": [{"id": "atlas", "copies": 2}]}.
func tablesOf(text string) tables {
	db := tables{}
	for name, rows := range gjson.Parse(text).ForEach {
		for _, row := range rows.Array() {
			db[name.Str] = append(db[name.Str], &record{row.Get("@ugly").Raw})
		}
	}
	return db
}

func (db tables) clone() tables {
	clone := tables{}
	for name, rows := range db {
		for _, row := range rows {
			clone[name] = append(clone[name], &record{row.json})
		}
	}
	return clone
}

// where lists the rows with a value in a column.
func (db tables) where(table, column string, value any) []*record {
	text := fmt.Sprint(value)
	return slices.DeleteFunc(slices.Clone(db[table]), func(r *record) bool { return r.get(column).String() != text })
}

func (db tables) has(table, column string, value any) bool {
	return len(db.where(table, column, value)) > 0
}

// insert adds a row with the next id.
func (db tables) insert(table, column string, value any) *record {
	row := &record{`{"id":1}`}
	if n := len(db[table]); n > 0 {
		row.set("id", db[table][n-1].number("id")+1)
	}
	row.set(column, value)
	db[table] = append(db[table], row)
	return row
}

// since lists the rows that differ from earlier data.
func (db tables) since(earlier tables) Changes {
	return slices.Concat(earlier.without(db, false), db.without(earlier, true))
}

func (db tables) without(other tables, added bool) (changes Changes) {
	for _, name := range slices.Sorted(maps.Keys(db)) {
		common := map[string]bool{}
		for _, r := range other[name] {
			common[r.json] = true
		}
		for _, r := range db[name] {
			if !common[r.json] {
				changes = append(changes, row(name, added, "%s", r.json))
			}
		}
	}
	return changes
}

func (db tables) group(g capture.Group) []*record {
	return slices.DeleteFunc(slices.Clone(db[g.Table]), func(r *record) bool {
		return slices.ContainsFunc(g.By, func(column string) bool { return r.get(column).Raw != g.Value(column).Raw })
	})
}

// edit does what the SQL of an edit does in a real store. The tests of package capture run that SQL.
func (db tables) edit(edit capture.Edit) {
	table := edit.Rows().Table
	group := db.group(edit.Rows())
	if len(group) == 0 {
		return
	}
	switch e := edit.(type) {
	case capture.Set:
		for column, n := range e.Numbers {
			group[0].set(column, n)
		}
	case capture.Resize:
		group[0].set(e.Path[0], e.Resized().Value())
	case capture.Rename: // of a number
		group[0].add(e.Column, capture.OtherNumber)
	case capture.Reopen:
		for _, column := range e.Columns {
			value := group[0].get(column).Value()
			for _, r := range db[table] {
				r.set(column, value)
			}
		}
	case capture.Delete:
		if len(group) <= capture.MostEmptied {
			db[table] = slices.DeleteFunc(db[table], func(r *record) bool { return slices.Contains(group, r) })
		}
	case capture.DeleteAlike:
		for column := range gjson.ParseBytes(e.Like).ForEach {
			db.edit(capture.Delete{Group: capture.Group{Table: table, Row: e.Like, By: []string{column.Str}}})
		}
		db.edit(e.Delete)
	}
}

func (db tables) Apply(_ context.Context, edits ...capture.Edit) error {
	for _, edit := range edits {
		db.edit(edit)
	}
	return nil
}

func (db tables) Number(_ context.Context, row store.RowChange, path string) (float64, bool) {
	return db.group(byKey(row))[0].get(path).Float(), true
}

func (db tables) Similar(_ context.Context, row store.RowChange, column string) (values []string, _ error) {
	for _, r := range db[row.Table] {
		values = append(values, r.get(column).String())
	}
	return values, nil
}

func (tables) UniqueColumns(context.Context, string) ([]string, error) { return nil, nil }
