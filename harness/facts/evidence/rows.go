package evidence

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
)

// fewValues is up to how many values a column has that tells kinds of rows apart, such as a state or a currency.
const fewValues = 8

// Table is a table with its rows.
type Table struct {
	Rows    []Row
	Deleted bool // rows were deleted from it, as from a queue, or that is not known: how many are left depends on the time
}

// Row is a row of a table. Its key is that of the table, and "" if the table has none.
type Row struct {
	Key    string
	Values map[string]string
}

const (
	deletedSQL = `SELECT coalesce(array_agg(relname::text), '{}') FROM pg_stat_user_tables WHERE n_tup_del > 0`
	// rowsSQL writes the query for the rows of tables, and for their keys.
	rowsSQL = tablesSQL + `
SELECT string_agg(format('SELECT %L, concat_ws(''/'', NULL%s)::text, (SELECT json_object_agg(key, value) FROM json_each_text(to_json(t)) WHERE value IS NOT NULL) FROM %I.%I t', name, ', ' || key, schema, name), ' UNION ALL ')
FROM tables LEFT JOIN keys USING (oid) WHERE name = ANY($1)`
	mysqlKeySQL = `SELECT column_name AS name FROM information_schema.columns WHERE table_schema = database() AND table_name = '%s' AND column_key = 'PRI' ORDER BY ordinal_position`
)

// ReadTables reads tables of the database.
func (s Stores) ReadTables(ctx context.Context, names []string) (map[string]Table, error) {
	r, err := s.OpenTotals(ctx)
	if err != nil {
		return nil, fmt.Errorf("read tables: %w", err)
	}
	defer r.Close(ctx)
	return r.ReadTables(ctx, names)
}

// ReadTables reads tables of the database.
func (r *TotalsReader) ReadTables(ctx context.Context, names []string) (tables map[string]Table, err error) {
	tables = map[string]Table{}
	if r.conn == nil {
		return tables, inMySQL(ctx, r.stores.SQL, func(tx *sql.Tx) error {
			for _, name := range names {
				if tables[name], err = mysqlTable(ctx, tx, name); err != nil {
					return err
				}
			}
			return nil
		})
	}
	var deleted []string
	if err := r.conn.QueryRow(ctx, deletedSQL).Scan(&deleted); err != nil {
		return nil, fmt.Errorf("read tables: %w", err)
	}
	var sql *string
	if err := r.conn.QueryRow(ctx, rowsSQL, names).Scan(&sql); err != nil || sql == nil {
		return nil, errors.Join(err, fmt.Errorf("read the tables %s", strings.Join(names, ", ")))
	}
	rows, err := r.conn.Query(ctx, *sql)
	if err != nil {
		return nil, fmt.Errorf("read tables: %w", err)
	}
	for _, name := range names {
		tables[name] = Table{Deleted: slices.Contains(deleted, name)}
	}
	var name string
	var row Row
	if _, err = pgx.ForEachRow(rows, []any{&name, &row.Key, &row.Values}, func() error {
		t := tables[name]
		t.Rows = append(t.Rows, row)
		tables[name], row = t, Row{}
		return nil
	}); err != nil {
		return nil, fmt.Errorf("read tables: %w", err)
	}
	return tables, nil
}

func mysqlTable(ctx context.Context, tx *sql.Tx, name string) (t Table, err error) {
	t.Deleted = true // MariaDB does not count it
	var key []string
	if _, err := mysqlRows(ctx, tx, fmt.Sprintf(mysqlKeySQL, strings.ReplaceAll(name, "'", "''")), func(_ []string, values []sql.NullString) error {
		key = append(key, values[0].String)
		return nil
	}); err != nil {
		return t, err
	}
	_, err = mysqlRows(ctx, tx, "SELECT * FROM `"+strings.ReplaceAll(name, "`", "``")+"`", func(columns []string, values []sql.NullString) error {
		row := Row{Values: map[string]string{}}
		for i, column := range columns {
			if values[i].Valid {
				row.Values[column] = values[i].String
			}
		}
		for _, column := range key {
			row.Key += row.Values[column] + "/"
		}
		t.Rows = append(t.Rows, row)
		return nil
	})
	return t, err
}

// TotalChange is by how much the rows of a table differ from before in one column, all differences taken as positive. So it does not matter which seat a request got, but
// it does how often money went from one account to another.
// ok is false if the tables have other keys, such as random ones.
func (t Table) TotalChange(before Table, column string) (by float64, ok bool) {
	old := map[string]string{}
	for _, row := range before.Rows {
		old[row.Key] = row.At(column)
	}
	for _, row := range t.Rows {
		value, known := old[row.Key]
		if !known {
			return 0, false
		}
		was, _ := ParseAmount(value) // NULL counts as 0
		is, _ := ParseAmount(row.At(column))
		by += math.Abs(is - was)
	}
	return by, len(old) == len(t.Rows)
}

// CountExtraRows counts the rows that a table has more than another one, of the kinds that both have. A kind is given by the columns that have few values in the other
// one. So a payment that stands there twice counts, and the note that a duplicate was refused does not.
func (t Table) CountExtraRows(other Table) (more int) {
	values := map[string]map[string]bool{}
	for _, row := range other.Rows {
		for column, value := range row.Values {
			if values[column] == nil {
				values[column] = map[string]bool{}
			}
			values[column][value] = true
		}
	}
	var columns []string
	for column, list := range values {
		if len(list) <= fewValues {
			columns = append(columns, column)
		}
	}
	slices.Sort(columns)
	kinds := func(rows []Row) map[string]int {
		count := map[string]int{}
		for _, row := range rows {
			kind := ""
			for _, column := range columns {
				kind += row.Values[column] + "\n"
			}
			count[kind]++
		}
		return count
	}
	here := kinds(t.Rows)
	for kind, n := range kinds(other.Rows) {
		more += max(0, here[kind]-n)
	}
	return more
}
