package capture

import (
	"encoding/json"
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"
	"github.com/tidwall/sjson"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// This file has the writes with which a test makes room in data that it rewinds.

// Edit is one of Set, Assign, Scale, Delete, DeleteAlike, Reopen, Rename and Resize.
type Edit interface {
	Rows() Group
	SQL(quotedTable string, d Dialect) string
}

// Dialect writes the parts of SQL in which the stores differ.
type Dialect struct {
	Quote  func(column string) string
	Equals func(column string, value gjson.Result) string // for a condition or an assignment
	// Assign is needed if Equals cannot write an array. The statement calls the row "edited".
	Assign func(column string, value gjson.Result) string
}

// Group is the rows of a table that equal a row in some columns. Without columns, it is all of them.
type Group struct {
	Table string
	Row   json.RawMessage
	By    []string
	Key   string // names the row in a store of keys, as a change does
}

// RowOf is the group with only the row of a change. It does not go by the column that is to be edited.
func RowOf(c effect.Change, edited string) Group {
	row := Group{Table: c.Table, Row: c.New, Key: c.Row}
	for column, value := range gjson.ParseBytes(row.Row).ForEach {
		isPlain := value.Type == gjson.String || value.Type == gjson.Number
		if isPlain && value.String() != "" && strings.Contains(c.Row, value.String()) && column.Str != edited {
			row.By = append(row.By, column.Str)
		}
	}
	return row
}

// Rows implements Edit.
func (g Group) Rows() Group { return g }

// Value is a column of the row.
func (g Group) Value(column string) gjson.Result { return gjson.GetBytes(g.Row, gjson.Escape(column)) }

func (g Group) where(d Dialect) string {
	conditions := []string{"1 = 1"}
	for _, column := range g.By {
		conditions = append(conditions, g.equals(column, d))
	}
	return " WHERE " + strings.Join(conditions, " AND ")
}

func (g Group) equals(column string, d Dialect) string {
	if g.Value(column).Type == gjson.Null {
		return d.Quote(column) + " IS NULL"
	}
	return d.Equals(column, g.Value(column))
}

// rank adds up the weights of the columns in which a row equals that of the group.
func (g Group) rank(weights iter.Seq2[string, int], d Dialect) string {
	var terms []string
	for column, weight := range weights {
		terms = append(terms, fmt.Sprintf("CASE WHEN %s THEN %d ELSE 0 END", g.equals(column, d), weight))
	}
	return strings.Join(terms, " + ")
}

// These bound the rows that a rewind must put back.
const (
	MostEmptied  = 1000
	MostReopened = 100
	MostAssigned = 10_000
)

// Assign gives a column of a group one value, unless the group has more than MostAssigned rows.
type Assign struct {
	Group
	Column string
	To     json.RawMessage
}

// SQL implements Edit.
func (e Assign) SQL(table string, d Dialect) string {
	set := d.Quote(e.Column) + " = NULL"
	if value := gjson.ParseBytes(e.To); value.Type != gjson.Null {
		set = d.Equals(e.Column, value)
	}
	return "UPDATE " + table + " SET " + set + e.whereFew(table, MostAssigned, d)
}

// Scale multiplies a column of a group, unless the group has more than MostAssigned rows. Only SQL stores can.
type Scale struct {
	Group
	Column string
	By     int
}

// SQL implements Edit.
func (e Scale) SQL(table string, d Dialect) string {
	return fmt.Sprintf("UPDATE %s SET %s = %[2]s * %d%s", table, d.Quote(e.Column), e.By, e.whereFew(table, MostAssigned, d))
}

func (g Group) whereFew(table string, most int, d Dialect) string {
	const form = "%s AND (SELECT count(*) FROM (SELECT 1 FROM %s%[1]s LIMIT %[3]d) AS few) < %[3]d"
	return fmt.Sprintf(form, g.where(d), table, most+1)
}

// Delete takes a group away, unless it has more than MostEmptied rows.
type Delete struct{ Group }

// SQL implements Edit.
func (e Delete) SQL(table string, d Dialect) string {
	return "DELETE FROM " + table + e.whereFew(table, MostEmptied, d)
}

// DeleteAlike empties a table as Recorder.Empty does. In a large table, it deletes the rows that are like a new row.
type DeleteAlike struct {
	Delete
	Like json.RawMessage
}

// Reopen copies some columns from one row, which the group names by its key, to MostReopened rows of its table.
type Reopen struct {
	Group
	Columns []string
}

// Weights say what an equal value adds to the rank of a row. First come those that differ only in the copied columns.
func (e Reopen) Weights(yield func(column string, weight int) bool) {
	for column, value := range gjson.ParseBytes(e.Row).ForEach {
		weight := 1
		if slices.Contains(e.Columns, column.Str) {
			weight = -1
		}
		if value.Type != gjson.JSON && !yield(column.Str, weight) {
			return
		}
	}
}

// SQL implements Edit. Some servers let an update read its own table only through a derived one.
func (e Reopen) SQL(table string, d Dialect) string {
	model := "(SELECT * FROM " + table + e.where(d) + " LIMIT 1) AS model"
	var set, key []string
	for _, column := range e.Columns {
		set = append(set, fmt.Sprintf("%s = (SELECT model.%[1]s FROM %s)", d.Quote(column), model))
	}
	for _, column := range e.By {
		key = append(key, d.Quote(column))
	}
	keys := strings.Join(key, ", ")
	first := fmt.Sprintf("SELECT %s FROM %s ORDER BY %s DESC, %[1]s LIMIT %[4]d", keys, table, e.rank(e.Weights, d), MostReopened)
	const form = "UPDATE %s SET %s WHERE EXISTS (SELECT 1 FROM %s) AND (%s) IN (SELECT * FROM (%s) AS few)"
	return fmt.Sprintf(form, table, strings.Join(set, ", "), model, keys, first)
}

// Rename gives one row another value in a column, which may be its key.
type Rename struct {
	Group
	Column string
}

// SQL implements Edit.
func (e Rename) SQL(table string, d Dialect) string {
	return "UPDATE " + table + " SET " + d.Equals(e.Column, gjson.Parse(otherJSON(e.Value(e.Column)))) + e.where(d)
}

// Resize cuts an array of one row to a length, or fills it with other values of the same form, to at most twice its own.
type Resize struct {
	Group
	Path   []string // the column, and the members that lead to the array
	Length int
}

// SQL implements Edit.
func (e Resize) SQL(table string, d Dialect) string {
	return "UPDATE " + table + " AS edited SET " + d.assign(e.Path[0], e.Resized()) + e.where(d)
}

// Resized is the new value of the column.
func (e Resize) Resized() gjson.Result {
	return gjson.Parse(resized(e.Value(e.Path[0]), e.Path[1:], e.Length))
}

func (d Dialect) assign(column string, value gjson.Result) string {
	if d.Assign == nil {
		return d.Equals(column, value)
	}
	return d.Assign(column, value)
}

func resized(value gjson.Result, path []string, length int) string {
	if value.Type == gjson.String { // it holds JSON
		return jsonText(resized(gjson.Parse(value.Str), path, length))
	}
	if len(path) > 0 {
		member := gjson.Escape(path[0])
		whole, _ := sjson.SetRaw(value.Raw, member, resized(value.Get(member), path[1:], length)) // the trial reads the result
		return whole
	}
	var own, others []string
	for _, element := range value.Array() {
		own, others = append(own, element.Raw), append(others, otherJSON(element))
	}
	return "[" + strings.Join(slices.Concat(own, others)[:min(length, 2*len(own))], ",") + "]"
}

// OtherNumber is what an edit adds to a number. The sum of small ones fits a column of 16 bits.
const OtherNumber = 30_000

// OtherText changes the last digit or letter of a text, and keeps its form, such as that of a UUID.
func OtherText(text string) string {
	const from = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
	const to = "5678901234defabcqrstuvwxyzghijklmnopDEFABCQRSTUVWXYZGHIJKLMNOP"
	at := strings.LastIndexAny(text, from)
	if at < 0 {
		return text
	}
	return text[:at] + string(to[strings.IndexByte(from, text[at])]) + text[at+1:]
}

func otherJSON(value gjson.Result) string {
	switch {
	case value.Type == gjson.Number:
		return strconv.FormatInt(value.Int()+OtherNumber, 10)
	case value.Type == gjson.String && value.Time().IsZero():
		return jsonText(OtherText(value.Str))
	case value.IsObject():
		var members []string
		for name, member := range value.ForEach {
			members = append(members, name.Raw+":"+otherJSON(member))
		}
		return "{" + strings.Join(members, ",") + "}"
	}
	return value.Raw
}

func jsonText(text string) string {
	quoted, _ := json.Marshal(text) // any text can be
	return string(quoted)
}
