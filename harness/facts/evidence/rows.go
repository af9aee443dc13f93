package evidence

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
)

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
