package model

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// mostRows bounds the rows of one table in one counterexample.
const mostRows = 40

// RowTable is the rows of one database table with the union of their columns. A cell that a row does not have is a dash.
type RowTable struct {
	Name    string
	Columns []string // the first is the id
	Rows    [][]string
	More    int
}

// rowTables groups rows by their table, in the order of first mention.
func rowTables(rows []history.Row) []RowTable {
	var names []string
	grouped := map[string][]history.Row{}
	for _, r := range rows {
		name := tableOf(r)
		if grouped[name] == nil {
			names = append(names, name)
		}
		grouped[name] = append(grouped[name], r)
	}
	var out []RowTable
	for _, n := range names {
		out = append(out, newRowTable(n, grouped[n]))
	}
	return out
}

// tableOf names the table of a row, or else the query of the target file that has returned it.
func tableOf(r history.Row) string {
	if r.In == "" && r.Table == "executions" {
		return "evidence.executions"
	}
	return cmp.Or(r.In, r.Table)
}

// idColumn names the column that holds the ids of some rows. Captured rows may have no such column.
func idColumn(rows []history.Row) string {
	if rows[0].In == "" {
		return "id"
	}
	for _, name := range append([]string{"id"}, slices.Sorted(maps.Keys(rows[0].Fields))...) {
		differs := func(r history.Row) bool { return r.ID == "" || r.Fields[name] != strings.Trim(r.ID, `"`) }
		if !slices.ContainsFunc(rows, differs) {
			return name
		}
	}
	return "(row)"
}

// newRowTable sorts columns by name, so that the same run always gives the same report.
func newRowTable(name string, rows []history.Row) RowTable {
	t := RowTable{Name: name, Columns: []string{idColumn(rows)}}
	if len(rows) > mostRows {
		t.More = len(rows) - mostRows
		rows = rows[:mostRows]
	}
	seen := map[string]bool{t.Columns[0]: true}
	for _, r := range rows {
		for _, c := range slices.Sorted(maps.Keys(r.Fields)) {
			if !seen[c] {
				seen[c] = true
				t.Columns = append(t.Columns, c)
			}
		}
	}
	for _, r := range rows {
		t.Rows = append(t.Rows, cells(r, t.Columns))
	}
	return t
}

func cells(r history.Row, columns []string) []string {
	out := []string{strings.Trim(r.ID, `"`)}
	for _, c := range columns[1:] {
		v, ok := r.Fields[c]
		if !ok {
			v = wording.Dash
		}
		out = append(out, v)
	}
	return out
}
