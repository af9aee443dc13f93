package evidence

import (
	"context"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"
)

// AlwaysQuery is an SQL query of the target file that must never return a row.
type AlwaysQuery struct {
	Name string `json:"name"`
	SQL  string `json:"sql"`
}

// AlwaysRows is what such a query returned at the end of a run.
type AlwaysRows struct {
	AlwaysQuery
	Columns []string   `json:"columns"`
	Rows    [][]string `json:"rows"`             // the first ones, as text
	Count   int64      `json:"count"`            // all of them
	Before  int64      `json:"before,omitempty"` // how many rows it had returned before the first request
	Failed  string     `json:"failed,omitempty"` // why it could not be run to its end
}

// First is the first row, with the names of its columns.
func (r AlwaysRows) First() string {
	var pairs []string
	for i, column := range r.Columns {
		pairs = append(pairs, column+" "+r.Rows[0][i])
	}
	return strings.Join(pairs, ", ")
}

// shownAlways is the number of rows that are kept of one query.
const shownAlways = 10

// ReadAlways runs the queries. The error names a query that the database does not accept.
func ReadAlways(ctx context.Context, dsn string, queries []AlwaysQuery) (list []AlwaysRows, err error) {
	if len(queries) == 0 {
		return nil, nil
	}
	if strings.HasPrefix(dsn, MySQL) {
		return alwaysInMySQL(ctx, dsn, queries)
	}
	err = snapshot(ctx, dsn, func(tx pgx.Tx) error {
		list, err = readAlways(ctx, tx, queries)
		return err
	})
	return list, err
}

// ReadAlwaysOn is ReadAlways on an open connection.
func ReadAlwaysOn(ctx context.Context, conn *pgx.Conn, queries []AlwaysQuery) (list []AlwaysRows, err error) {
	if len(queries) == 0 {
		return nil, nil
	}
	err = pgx.BeginTxFunc(ctx, conn, pgx.TxOptions{IsoLevel: pgx.RepeatableRead, AccessMode: pgx.ReadOnly}, func(tx pgx.Tx) error {
		list, err = readAlways(ctx, tx, queries)
		return err
	})
	return list, err
}

func readAlways(ctx context.Context, tx pgx.Tx, queries []AlwaysQuery) ([]AlwaysRows, error) {
	list := make([]AlwaysRows, 0, len(queries))
	for _, q := range queries {
		described, err := Describe(ctx, tx, q.SQL, "")
		if err != nil {
			return nil, fmt.Errorf("always.%s: %w", q.Name, err)
		}
		found := AlwaysRows{AlwaysQuery: q, Columns: described.Columns, Rows: [][]string{}}
		// A query may fail because of the rows that it meets, as in a division by zero. The savepoint lets the others run.
		err = pgx.BeginFunc(ctx, tx, func(tx pgx.Tx) error {
			rows, err := tx.Query(ctx, described.SQL, pgx.QueryResultFormats{pgx.TextFormatCode})
			if err != nil {
				return err
			}
			defer rows.Close()
			for ; rows.Next(); found.Count++ {
				if found.Count >= shownAlways {
					continue
				}
				row := []string{}
				for _, value := range rows.RawValues() {
					text := "NULL"
					if value != nil {
						text = string(value)
					}
					row = append(row, text)
				}
				found.Rows = append(found.Rows, row)
			}
			return rows.Err()
		})
		if ctx.Err() != nil {
			return nil, fmt.Errorf("always.%s: %w", q.Name, err)
		}
		if err != nil {
			found.Failed = err.Error()
		}
		list = append(list, found)
	}
	return list, nil
}
