package mysqlstore

import (
	"context"
	"database/sql"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/store"
)

// rowsAtOnce is how many rows one statement names.
const rowsAtOnce = 100

// savedTable is a table with its rows at the checkpoint.
type savedTable struct {
	*mysqlTable
	saved rowsByKey

	writtenKeys map[string]savedRow // of the rows that may differ; their other values are missing
	anyRow      bool                // may differ

	definition *definition // nil until the table is first restored
	inUse      bool        // a transaction that only reads has kept it from being locked
}

// savedRow has a value for each column.
type savedRow []sql.NullString

// rowsByKey has several rows under a key only for a table without a primary key; see keyOf.
type rowsByKey map[string][]savedRow

func (c mysqlColumn) isInteger() bool {
	return slices.Contains([]string{"tinyint", "smallint", "mediumint", "int", "bigint"}, c.kind)
}

func (c mysqlColumn) isNumber() bool {
	return c.isInteger() || slices.Contains([]string{"decimal", "float", "double"}, c.kind)
}

// exact is the SQL for a text from which an INSERT makes the same value.
func (c mysqlColumn) exact() string {
	if !c.isNumber() {
		return quoted(c.name)
	}
	sql, _ := c.format()
	return "CONCAT(" + strings.Replace(sql, "%s", quoted(c.name), 1) + ")"
}

// argument is a value for a statement.
func (c mysqlColumn) argument(value sql.NullString) any {
	if value.Valid && (!utf8.ValidString(value.String) || c.kind == "vector") {
		return []byte(value.String)
	}
	return value
}

// identifies reports whether a column tells rows apart. Without a primary key, all do.
func (t *savedTable) identifies(c mysqlColumn) bool {
	return len(t.Key) == 0 || slices.Contains(t.Key, c.name)
}

func (t *savedTable) keyOf(row savedRow) string {
	var key []byte
	for i, c := range t.columns {
		if t.identifies(c) {
			key = strconv.AppendQuote(strconv.AppendBool(key, row[i].Valid), row[i].String)
		}
	}
	return string(key)
}

// noteWritten takes a row of a captured change, which may be nil. It has only numbers and texts as SQL writes them.
func (t *savedTable) noteWritten(captured []byte) {
	if captured == nil {
		return
	}
	row, values := make(savedRow, len(t.columns)), gjson.ParseBytes(captured).Map()
	for i, c := range t.columns {
		switch {
		case !t.identifies(c):
		case len(t.Key) > 0 && (c.isInteger() || c.kind == "char" || c.kind == "varchar"):
			row[i] = sql.NullString{String: values[c.name].String(), Valid: true}
		default:
			t.anyRow = true
		}
	}
	if t.writtenKeys == nil {
		t.writtenKeys = map[string]savedRow{}
	}
	t.writtenKeys[t.keyOf(row)] = row
}

// matching is the condition for some rows.
func (t *savedTable) matching(rows []savedRow) (condition string, args []any) {
	var either []string
	for _, row := range rows {
		var equal []string
		for i, c := range t.columns {
			switch {
			case !t.identifies(c):
				continue
			case len(t.Key) > 0:
				equal = append(equal, quoted(c.name)+" = ?")
			case c.charset != "":
				equal = append(equal, "CAST(CONVERT("+c.exact()+" USING utf8mb4) AS BINARY) <=> ?")
			default:
				equal = append(equal, "CAST(CONCAT("+c.exact()+") AS BINARY) <=> ?")
			}
			args = append(args, c.argument(row[i]))
		}
		either = append(either, strings.Join(equal, " AND "))
	}
	return strings.Join(either, " OR "), args
}

func (t *savedTable) read(ctx context.Context, q querier, into rowsByKey, condition string, args ...any) error {
	var columns []string
	row, values := make(savedRow, len(t.columns)), make([]any, len(t.columns))
	for i, c := range t.columns {
		columns, values[i] = append(columns, c.exact()), &row[i]
	}
	rows, err := q.QueryContext(ctx, "SELECT "+strings.Join(columns, ", ")+" FROM "+t.quoted()+" WHERE "+condition, args...)
	if err != nil {
		return err
	}
	defer rows.Close()
	for rows.Next() {
		if err := rows.Scan(values...); err != nil {
			return err
		}
		if key := t.keyOf(row); len(t.Key) == 0 || into[key] == nil {
			into[key] = append(into[key], slices.Clone(row))
		}
	}
	return rows.Err()
}

// difference compares the rows that may differ with their copies.
func (t *savedTable) difference(ctx context.Context, q querier) (added, removed []savedRow, err error) {
	now, keys := rowsByKey{}, slices.Collect(maps.Keys(t.writtenKeys))
	if t.anyRow {
		keys, err = slices.Collect(maps.Keys(t.saved)), t.read(ctx, q, now, "TRUE")
	} else {
		for some := range slices.Chunk(slices.Collect(maps.Values(t.writtenKeys)), rowsAtOnce) {
			if condition, args := t.matching(some); err == nil {
				err = t.read(ctx, q, now, condition, args...)
			}
		}
	}
	keys = slices.AppendSeq(keys, maps.Keys(now))
	slices.Sort(keys)
	for _, key := range slices.Compact(keys) {
		was, is := t.saved[key], now[key]
		if n := min(len(was), len(is)); n > 0 && slices.Equal(was[0], is[0]) {
			was, is = was[n:], is[n:]
		}
		added, removed = append(added, is...), append(removed, was...)
	}
	return added, removed, err
}

func (t *savedTable) changes(rows []savedRow, added bool) (changes []store.RowChange) {
	for _, row := range rows {
		values := map[string]any{}
		for i, c := range t.columns {
			switch {
			case !row[i].Valid:
				values[c.name] = nil
			case c.isNumber():
				values[c.name] = json.Number(row[i].String)
			default:
				values[c.name] = row[i].String
			}
		}
		object, _ := json.Marshal(values) // texts and numbers always can be
		changes = append(changes, store.RowChange{Table: t.Name, Key: t.Key, Added: added, Row: object})
	}
	return changes
}
