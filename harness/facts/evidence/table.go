package evidence

import (
	"context"
	"fmt"
	"hash/maphash"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
)

// column sets one field of a row of type T from one named column of a query.
type column[T any] struct {
	name     string
	required bool
	set      func(row *T, text string) error
}

// table reads the rows of one query. It finds the columns by name, in any order.
type table[T any] struct {
	query   string // name of the query, for errors
	columns []column[T]
}

// read runs sql and returns its rows. It returns nil if sql is empty, and an empty slice if there are no rows.
func (t table[T]) read(ctx context.Context, tx pgx.Tx, sql string) ([]T, error) {
	if strings.TrimSpace(sql) == "" {
		return nil, nil
	}
	found := []T{}
	if err := t.each(ctx, tx, sql, func(row T) { found = append(found, row) }); err != nil {
		return nil, err
	}
	return found, nil
}

// each runs sql and passes its rows to take.
func (t table[T]) each(ctx context.Context, tx pgx.Tx, sql string, take func(T)) error {
	// Every column is read as text, because an id may be an int, text, uuid or numeric.
	rows, err := tx.Query(ctx, sql, pgx.QueryResultFormats{pgx.TextFormatCode})
	if err != nil {
		return fmt.Errorf("run the %s query: %w", t.query, err)
	}
	defer rows.Close()
	var setters []column[T]
	texts := new(recentTexts)
	for rows.Next() {
		if setters == nil {
			if setters, err = t.matchColumns(rows); err != nil {
				return err
			}
		}
		row, err := t.fill(setters, rows.RawValues(), texts)
		if err != nil {
			return err
		}
		take(row)
	}
	if err := rows.Err(); err != nil {
		return fmt.Errorf("run the %s query: %w", t.query, err)
	}
	if setters == nil { // a wrong column is an error even if there are no rows
		if _, err := t.matchColumns(rows); err != nil {
			return err
		}
	}
	return nil
}

// matchColumns pairs the query's columns with their setters.
func (t table[T]) matchColumns(rows pgx.Rows) ([]column[T], error) {
	var setters []column[T]
	var names []string
	for _, f := range rows.FieldDescriptions() {
		i := slices.IndexFunc(t.columns, func(c column[T]) bool { return c.name == f.Name })
		if i < 0 {
			return nil, fmt.Errorf("%s query: column %q is none of %s", t.query, f.Name, t.names())
		}
		setters = append(setters, t.columns[i])
		names = append(names, f.Name)
	}
	for _, c := range t.columns {
		if c.required && !slices.Contains(names, c.name) {
			return nil, fmt.Errorf("%s query: column %q is missing", t.query, c.name)
		}
	}
	return setters, nil
}

func (t table[T]) fill(setters []column[T], values [][]byte, texts *recentTexts) (row T, err error) {
	for i, c := range setters {
		if values[i] == nil { // NULL leaves the zero value
			continue
		}
		if err := c.set(&row, texts.of(values[i])); err != nil {
			return row, fmt.Errorf("%s query: column %q: %w", t.query, c.name, err)
		}
	}
	return row, nil
}

// recentTexts lets rows share the texts that they repeat, such as the endpoint, key and hash of all replays of a key.
type recentTexts [4096]string

var textSeed = maphash.MakeSeed()

func (r *recentTexts) of(value []byte) string {
	slot := &r[maphash.Bytes(textSeed, value)%uint64(len(r))]
	if *slot != string(value) {
		*slot = string(value)
	}
	return *slot
}

func (t table[T]) names() string {
	var names []string
	for _, c := range t.columns {
		names = append(names, c.name)
	}
	return strings.Join(names, ", ")
}

// fromColumns makes a row from the columns of a target's own query. It ignores unknown columns. A value that does not fit is ignored too, unless its
// column is one of strict: then it is an error.
func (t table[T]) fromColumns(columns map[string]string, strict ...string) (row T, err error) {
	for _, c := range t.columns {
		text, given := columns[c.name]
		if !given || text == "" {
			continue
		}
		if err := c.set(&row, text); err != nil && slices.Contains(strict, c.name) {
			return row, fmt.Errorf("%w: column %q: %w", ErrQuery, c.name, err)
		}
	}
	return row, nil
}
