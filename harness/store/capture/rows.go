package capture

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"encoding/json"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// Table makes changes from the rows of a table.
type Table struct {
	Store effect.Store
	Name  string
	Key   []string // columns of the primary key
}

// rowID is the value of the primary key, or a JSON array if that has several columns. It is "" for a row without one.
func (t Table) rowID(row []byte) string {
	if len(t.Key) == 0 {
		return ""
	}
	values, found := make([]string, len(t.Key)), 0
	gjson.ParseBytes(row).ForEach(func(column, value gjson.Result) bool {
		if i := slices.Index(t.Key, column.Str); i >= 0 {
			values[i] = value.Raw
			found++
		}
		return found < len(values)
	})
	switch {
	case found < len(values):
		return ""
	case len(values) == 1:
		return strings.Clone(cmp.Or(gjson.Parse(values[0]).Str, values[0]))
	}
	return "[" + strings.Join(values, ",") + "]"
}

// AppendWrite adds the changes of one write. A new primary key makes another row.
func (t Table) AppendWrite(changes []effect.Change, tx string, before, after []byte) []effect.Change {
	if bytes.Equal(before, after) {
		return changes
	}
	from, to := t.rowID(before), t.rowID(after)
	if before != nil && after != nil && from != to {
		return t.AppendWrite(t.AppendWrite(changes, tx, before, nil), tx, nil, after)
	}
	change := effect.Change{Store: t.Store, Tx: tx, Table: t.Name, Row: cmp.Or(from, to), Old: before, New: after}
	return append(changes, change)
}

// RowSet says how often a table has each row.
type RowSet map[string]int

// AppendDifference adds the net changes between two states of the table.
func (t Table) AppendDifference(changes []effect.Change, before, after RowSet) []effect.Change {
	removed, added := before.Without(after), after.Without(before)
	byID := map[string]int{}
	for i, row := range added {
		byID[t.rowID(row)] = i
	}
	for _, row := range removed {
		var now []byte
		id := t.rowID(row)
		if i, updated := byID[id]; updated && id != "" {
			now, added[i] = added[i], nil
		}
		changes = t.AppendWrite(changes, "", row, now)
	}
	for _, row := range added {
		changes = t.AppendWrite(changes, "", nil, row)
	}
	return changes
}

// Difference returns the net changes between two states of a table. Each says how often the table has a row, which is
// a JSON object. key names the columns of the primary key.
func Difference(store effect.Store, name string, key []string, before, after map[string]int) []effect.Change {
	return Table{store, name, key}.AppendDifference(nil, before, after)
}

// Without lists the rows that other lacks, sorted.
func (s RowSet) Without(other RowSet) (rows [][]byte) {
	for row, count := range s {
		for range count - other[row] {
			rows = append(rows, []byte(row))
		}
	}
	slices.SortFunc(rows, bytes.Compare)
	return rows
}

// Text is s, or its bytes in hex if it is not UTF-8.
func Text(s string) string {
	if utf8.ValidString(s) {
		return s
	}
	return hex.EncodeToString([]byte(s))
}

// Bytes is the value of a binary column: the text that it holds, or else its bytes in hex. Keys, times and secrets in
// such a column are only recognised as text.
func Bytes(s string) string {
	if strings.ContainsFunc(s, func(r rune) bool { return !unicode.IsGraphic(r) && !strings.ContainsRune("\t\n\r", r) }) {
		return hex.EncodeToString([]byte(s))
	}
	return Text(s)
}

// Number keeps all digits of a number. Infinity and NaN, which JSON lacks, stay texts.
func Number(s string) any {
	if gjson.Valid(s) && gjson.Parse(s).Type == gjson.Number {
		return json.Number(s)
	}
	return s
}

// Message is the change that stands for a published message.
func Message(table, tx string, payload any) effect.Change {
	row, _ := json.Marshal(map[string]any{"payload": payload}) // texts and maps of texts
	return effect.Change{Store: effect.Messages, Tx: tx, Table: table, New: row}
}
