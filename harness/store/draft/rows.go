// Package draft writes the statements that add a row which a refused request has missed. It only guesses: the check keeps
// a row only if the request then gets through.
package draft

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/store"
)

// Database is what differs between the kinds of databases.
type Database interface {
	// Columns returns none for a name that is no table of the service.
	Columns(ctx context.Context, table string) ([]Column, error)
	// Count runs a query that returns one number.
	Count(ctx context.Context, sql string) (int, error)
	// Insert returns the statements that add a row with a literal for each of some columns, or with none.
	Insert(table string, columns []Column, literals []string) []string
	// Fill returns the statements that set a column, also in the rows that setup requests will add.
	Fill(c Column, literal string) []string
}

// Values is the end of an INSERT: the columns, then the words of a dialect, then the literals.
func Values(columns []Column, words string, literals []string) string {
	var names []string
	for _, c := range columns {
		names = append(names, c.Quoted)
	}
	return fmt.Sprintf("(%s) %s (%s)", strings.Join(names, ", "), words, strings.Join(literals, ", "))
}

// FillByDefault is Database.Fill for a database that can change the default of a column.
func FillByDefault(c Column, literal string) []string {
	return []string{
		fmt.Sprintf("ALTER TABLE %s ALTER %s SET DEFAULT %s;", c.Table, c.Quoted, literal),
		fmt.Sprintf("UPDATE %s SET %s = DEFAULT;", c.Table, c.Quoted),
	}
}

// drafter writes the statements that add a row, after those for the rows to which it refers.
type drafter struct {
	db      Database
	request store.Refused
	draft   store.Draft
	rows    []string // so far, each as its table and its given literals
	added   []string // their tables
	err     error
}

// mostRows also ends a circle of foreign keys.
const mostRows = 8

// isUsable reports whether there is a draft that also fits the requests under other keys.
func (d *drafter) isUsable() bool {
	return d.err == nil && len(d.draft.Statements) > 0 && !slices.ContainsFunc(d.draft.Statements, d.request.NamesKey)
}

func (d *drafter) columns(ctx context.Context, table string) []Column {
	columns, err := d.db.Columns(ctx, table)
	d.err = cmp.Or(d.err, err)
	return columns
}

// count is the number of rows in which some columns have values.
func (d *drafter) count(ctx context.Context, columns []Column, given map[string]string) int {
	conditions := []string{"true"}
	for _, c := range columns {
		if literal := given[c.Name]; literal != "" && literal != store.UnknownValue {
			conditions = append(conditions, c.Quoted+" = "+literal)
		}
	}
	n, err := d.db.Count(ctx, "SELECT count(*) FROM "+columns[0].Table+" WHERE "+strings.Join(conditions, " AND "))
	d.err = cmp.Or(d.err, err)
	return n
}

// addParent adds the row to which a literal in a column refers.
func (d *drafter) addParent(ctx context.Context, c Column, literal string) {
	d.add(ctx, d.columns(ctx, c.Parent), map[string]string{c.ParentColumn: literal})
}

// add adds a row with some literals, unless there is one.
func (d *drafter) add(ctx context.Context, columns []Column, given map[string]string) {
	if len(columns) == 0 || d.count(ctx, columns, given) > 0 {
		return
	}
	table := columns[0].Table
	row := fmt.Sprint(table, given)
	if slices.Contains(d.rows, row) { // two rows may refer to the same one
		return
	}
	if d.rows, d.added = append(d.rows, row), append(d.added, table); len(d.added) > mostRows {
		d.err = errors.New("too many rows")
		return
	}
	d.draft.Table = strings.Trim(d.added[0], "`\"")
	n := d.count(ctx, columns, nil) + len(slices.DeleteFunc(slices.Clone(d.added), func(t string) bool { return t != table }))
	var named []Column
	var literals []string
	for _, c := range columns {
		literal := cmp.Or(given[c.Name], d.fromRequest(c), c.invent(n))
		if literal == "" {
			continue
		}
		if c.Parent != "" {
			d.addParent(ctx, c, literal)
		}
		named, literals = append(named, c), append(literals, literal)
	}
	d.draft.Statements = append(d.draft.Statements, d.db.Insert(table, named, literals)...)
}

// fill gives plenty to each column that is used up.
func (d *drafter) fill(ctx context.Context, columns []Column) {
	for _, c := range columns {
		if c.isUsedUp() && d.count(ctx, columns, map[string]string{c.Name: "0"}) > 0 {
			d.draft.Table, d.draft.Empty = strings.Trim(c.Table, "`\""), c.Name
			d.draft.Statements = append(d.draft.Statements, d.db.Fill(c, c.plenty())...)
		}
	}
}

func (d *drafter) fromRequest(c Column) string {
	for name, text := range d.request.Fields {
		if plain(name) == plain(c.Name) && mustMatch.MatchString(name) {
			return c.literal(text)
		}
	}
	return ""
}
