package evidence

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// ErrQuery is wrapped by errors about SQL that the database refuses or that lacks a column.
var ErrQuery = errors.New("the query")

// TableMissing says whether a query was refused because a table does not exist. Some services create their tables at the first request.
func TableMissing(err error) bool {
	if inMySQL := (*mysql.MySQLError)(nil); errors.As(err, &inMySQL) {
		return inMySQL.Number == noSuchTable
	}
	var refused *pgconn.PgError
	return errors.As(err, &refused) && (refused.Code == "42P01" || refused.Code == "3F000") // undefined_table, invalid_schema_name
}

// Query is a target's own query, as the database understands it.
type Query struct {
	SQL     string // without a semicolon at its end
	Columns []string
	ID      string // expression that identifies a row of (SQL) AS executions
}

// Preparer is a connection or a transaction.
type Preparer interface {
	Prepare(ctx context.Context, name, sql string) (*pgconn.StatementDescription, error)
}

// Describe asks the database which columns a query has. One of them must be by, unless that is "".
func Describe(ctx context.Context, conn Preparer, sql, by string) (Query, error) {
	q := Query{SQL: strings.TrimRight(strings.TrimSpace(sql), "; \n\t"), ID: "row_number() OVER ()"}
	described, err := conn.Prepare(ctx, "", q.SQL)
	if err != nil {
		return q, fmt.Errorf("%w is refused by the database: %w", ErrQuery, err)
	}
	for _, f := range described.Fields {
		q.Columns = append(q.Columns, f.Name)
	}
	if slices.Contains(q.Columns, "id") {
		q.ID = "executions.id"
	}
	if by != "" && !slices.Contains(q.Columns, by) {
		return q, fmt.Errorf("%w has the columns %s; name one of them %s, as in SELECT order_ref AS %s FROM orders", ErrQuery, strings.Join(q.Columns, ", "), by, by)
	}
	return q, nil
}

// Named is SQL with one row for each row of the query: its id, the name in its column by, and the whole row as JSON. Some services store keys with
// their quotation marks, which are left out.
func (q Query) Named(by string) string {
	return fmt.Sprintf(`
SELECT %[2]s::text AS id, btrim(executions.%[1]s::text, '"') AS name, to_jsonb(executions.*)::text AS "row"
FROM (%[3]s) AS executions`, by, q.ID, q.SQL)
}

// FromSQL runs a target's own query and returns the rows whose column by is one of names.
func FromSQL(ctx context.Context, dsn, sql, by string, names []string) (list []Execution, err error) {
	if strings.HasPrefix(dsn, MySQL) {
		return fromMySQL(ctx, dsn, sql, by, names)
	}
	err = snapshot(ctx, dsn, func(tx pgx.Tx) error {
		query, err := Describe(ctx, tx, sql, by)
		if err != nil {
			return err
		}
		rows, err := tx.Query(ctx, fmt.Sprintf(`%s WHERE btrim(executions.%s::text, '"') = ANY($1)`, query.Named(by), by), names)
		if err != nil {
			return fmt.Errorf("%w: %w", ErrQuery, err)
		}
		list, err = pgx.CollectRows(rows, func(r pgx.CollectableRow) (e Execution, err error) {
			var row string
			if err := r.Scan(&e.ID, &e.Name, &row); err != nil {
				return e, err
			}
			e.Columns, err = parseColumns([]byte(row))
			return e, err
		})
		return err
	})
	if TableMissing(err) {
		err = fmt.Errorf("%w; %s", err, tablesOf(ctx, dsn))
	}
	return list, err
}

// tablesOf names the tables of a database, for an error message. A framework may have given a table another name than its model.
func tablesOf(ctx context.Context, dsn string) string {
	var names []string
	err := snapshot(ctx, dsn, func(tx pgx.Tx) error {
		rows, err := tx.Query(ctx, `
SELECT CASE table_schema WHEN current_schema() THEN '' ELSE table_schema || '.' END || table_name FROM information_schema.tables
WHERE table_schema NOT IN ('pg_catalog', 'information_schema', 'idemstorm_capture', 'idemstorm_snapshot') ORDER BY 1`)
		if err == nil {
			names, err = pgx.CollectRows(rows, pgx.RowTo[string])
		}
		return err
	})
	switch {
	case err != nil:
		return "its tables cannot be listed: " + err.Error()
	case len(names) == 0:
		return "the database has no tables"
	}
	return "the database has the tables " + strings.Join(names, ", ")
}
