package pgstore

import (
	"context"
	"fmt"
	"strings"

	"github.com/idemstorm/idemstorm/harness/evidence"
)

// neededColumns gives the name of a table, and the columns that an INSERT must name: the key and those without a default.
const neededColumns = `SELECT c.oid::regclass::text, array(
		SELECT quote_ident(attname) FROM pg_attribute
		WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND attgenerated = '' AND attidentity <> 'a' AND (
			attnotnull AND NOT atthasdef OR EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisprimary AND attnum = ANY(indkey)))
		ORDER BY attnum)
	FROM pg_class c WHERE c.oid = to_regclass($1) AND relkind IN ('r', 'p') AND relnamespace <> 'pg_catalog'::regnamespace`

// EmptyTable implements store.Drafter.
func (s *Store) EmptyTable(ctx context.Context, tables []string) (table, insert string) {
	conn, err := evidence.Connect(ctx, s.DSN())
	if err != nil {
		return "", ""
	}
	defer evidence.Release(ctx, conn)
	for _, written := range tables {
		var columns []string
		var hasRows bool
		if conn.QueryRow(ctx, neededColumns, written).Scan(&table, &columns) != nil ||
			conn.QueryRow(ctx, "SELECT EXISTS (SELECT FROM "+table+")").Scan(&hasRows) != nil || hasRows {
			continue
		}
		if len(columns) == 0 {
			return table, "INSERT INTO " + table + " DEFAULT VALUES"
		}
		values := strings.TrimSuffix(strings.Repeat("…, ", len(columns)), ", ")
		return table, fmt.Sprintf("INSERT INTO %s (%s) VALUES (%s)", table, strings.Join(columns, ", "), values)
	}
	return "", ""
}
