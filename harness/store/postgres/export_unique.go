package pgstore

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/target/sqlschema"
)

// PostgreSQL checks the unique indexes of a table in the order of their creation, and its error names the first that
// a row breaks. pg_dump sorts them by name. So a repeated sign-up could be told "username" by the original, and "email"
// by the copy. This file gives the copy the order of the original.

// uniqueIndexesSQL lists them as "public.users email", the oldest first.
const uniqueIndexesSQL = `SELECT format('%I.%I %I', n.nspname, t.relname, i.relname) FROM pg_catalog.pg_index x
JOIN pg_catalog.pg_class i ON i.oid = x.indexrelid JOIN pg_catalog.pg_class t ON t.oid = x.indrelid
JOIN pg_catalog.pg_namespace n ON n.oid = t.relnamespace
WHERE x.indisunique OR x.indisexclusion ORDER BY x.indexrelid`

const dumpedName = `((?:"[^"]*"|[^\s"])+)`

var (
	addsUniqueConstraint = regexp.MustCompile(`^ALTER TABLE (?:ONLY )?` + dumpedName + `\s+ADD CONSTRAINT ` + dumpedName + ` (?:UNIQUE|PRIMARY KEY|EXCLUDE) `)
	createsUniqueIndex   = regexp.MustCompile(`^CREATE UNIQUE INDEX ` + dumpedName + ` ON (?:ONLY )?` + dumpedName + ` `)
)

func readUniqueIndexes(ctx context.Context, conn *pgx.Conn) ([]string, error) {
	rows, _ := conn.Query(ctx, uniqueIndexesSQL) // the rows carry the error
	return pgx.CollectRows(rows, pgx.RowTo[string])
}

// uniqueIndexOf returns the table and the index that a statement of pg_dump makes unique; "" for another statement.
func uniqueIndexOf(statement string) (table, index string) {
	if m := addsUniqueConstraint.FindStringSubmatch(statement); m != nil {
		return m[1], m[2]
	}
	if m := createsUniqueIndex.FindStringSubmatch(statement); m != nil {
		return m[2], m[1]
	}
	return "", ""
}

// orderUniqueIndexes creates all those of a table where the dump creates its first. No statement moves down, so each
// index is still there before its comment or a foreign key.
func orderUniqueIndexes(dump string, oldestFirst []string) string {
	place := func(statement string) int {
		table, index := uniqueIndexOf(statement)
		return slices.Index(oldestFirst, table+" "+index)
	}
	ofTable := map[string][]string{}
	sqlschema.RewritePostgres(dump, func(statement string) string {
		if table, _ := uniqueIndexOf(statement); table != "" {
			ofTable[table] = append(ofTable[table], statement)
		}
		return ""
	})
	return sqlschema.RewritePostgres(dump, func(statement string) string {
		table, _ := uniqueIndexOf(statement)
		if table == "" {
			return statement
		}
		all := ofTable[table]
		delete(ofTable, table)
		slices.SortStableFunc(all, func(a, b string) int { return cmp.Compare(place(a), place(b)) })
		return strings.Join(all, "\n")
	})
}
