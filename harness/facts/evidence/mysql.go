package evidence

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/go-sql-driver/mysql"
)

// MySQL begins the address of a MySQL or MariaDB database; what follows is for Go's driver. Any other address is that of a PostgreSQL database.
const MySQL = "mysql:"

const (
	noSuchTable = 1146
	noSQL       = 1064
)

// reserved finds a word of MySQL's own as the name of a column.
var reserved = regexp.MustCompile(`(?i)\bAS\s+key\b`)

// inMySQL runs read in one read-only snapshot, on a new connection.
func inMySQL(ctx context.Context, dsn string, read func(*sql.Tx) error) error {
	db, err := sql.Open("mysql", strings.TrimPrefix(dsn, MySQL))
	if err != nil {
		return fmt.Errorf("read evidence: %w", err)
	}
	defer db.Close()
	tx, err := db.BeginTx(ctx, &sql.TxOptions{Isolation: sql.LevelRepeatableRead, ReadOnly: true})
	if err != nil {
		return fmt.Errorf("read evidence: %w", err)
	}
	defer func() { _ = tx.Rollback() }() // it has changed nothing
	return read(tx)
}

// mysqlRows calls each for every row of a query, whose values are text; NULL is invalid.
func mysqlRows(ctx context.Context, tx *sql.Tx, query string, each func(columns []string, values []sql.NullString) error) (columns []string, err error) {
	rows, err := tx.QueryContext(ctx, strings.TrimRight(strings.TrimSpace(query), "; \n\t"))
	if refused := (*mysql.MySQLError)(nil); errors.As(err, &refused) {
		if refused.Number == noSQL && reserved.MatchString(query) {
			return nil, fmt.Errorf("%w is refused by the database: KEY is a reserved word of MySQL; write AS `key`", ErrQuery)
		}
		return nil, fmt.Errorf("%w is refused by the database: %w", ErrQuery, err)
	}
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	if columns, err = rows.Columns(); err != nil {
		return nil, err
	}
	for rows.Next() {
		values, into := make([]sql.NullString, len(columns)), make([]any, len(columns))
		for i := range values {
			into[i] = &values[i]
		}
		if err := rows.Scan(into...); err != nil {
			return nil, err
		}
		if err := each(columns, values); err != nil {
			return nil, err
		}
	}
	return columns, rows.Err()
}

// fromMySQL is FromSQL for MySQL.
func fromMySQL(ctx context.Context, dsn, query, by string, names []string) (list []Execution, err error) {
	err = inMySQL(ctx, dsn, func(tx *sql.Tx) error {
		number := 0
		columns, err := mysqlRows(ctx, tx, query, func(columns []string, values []sql.NullString) error {
			number++
			e := Execution{ID: strconv.Itoa(number), Columns: map[string]string{}}
			for i, column := range columns {
				switch value := values[i].String; column {
				case by:
					e.Name = strings.Trim(value, `"`)
				case "id":
					e.ID = value
				}
				if values[i].Valid {
					e.Columns[column] = values[i].String
				}
			}
			if slices.Contains(names, e.Name) {
				list = append(list, e)
			}
			return nil
		})
		if err == nil && !slices.Contains(columns, by) {
			return fmt.Errorf("%w has the columns %s; name one of them %s, as in SELECT order_ref AS %s FROM orders", ErrQuery, strings.Join(columns, ", "), by, by)
		}
		return err
	})
	return list, err
}

// alwaysInMySQL is ReadAlways for MySQL.
func alwaysInMySQL(ctx context.Context, dsn string, queries []AlwaysQuery) (list []AlwaysRows, err error) {
	err = inMySQL(ctx, dsn, func(tx *sql.Tx) error {
		for _, q := range queries {
			found := AlwaysRows{AlwaysQuery: q, Rows: [][]string{}}
			found.Columns, err = mysqlRows(ctx, tx, q.SQL, func(_ []string, values []sql.NullString) error {
				if found.Count++; found.Count > shownAlways {
					return nil
				}
				row := []string{}
				for _, value := range values {
					text := "NULL"
					if value.Valid {
						text = value.String
					}
					row = append(row, text)
				}
				found.Rows = append(found.Rows, row)
				return nil
			})
			if err != nil {
				return fmt.Errorf("always.%s: %w", q.Name, err)
			}
			list = append(list, found)
		}
		return nil
	})
	return list, err
}
