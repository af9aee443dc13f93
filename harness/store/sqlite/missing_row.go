package sqlite

import (
	"context"
	"fmt"
	"regexp"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/draft"
)

// MissingRow implements store.Drafter. Nobody sees the statements, so the request must name the row.
func (f *folder) MissingRow(ctx context.Context, r store.Refused) (d store.Draft) {
	_ = f.withMain(ctx, func(db *sqlite3.Conn) error { // after an error, there is no draft
		var tables []string
		err := query(db, `SELECT name FROM sqlite_schema WHERE type = 'table' AND rootpage > 0 AND substr(name, 1, 7) <> 'sqlite_'`,
			func(row *sqlite3.Stmt) { tables = append(tables, sqlite3.QuoteIdentifier(row.ColumnText(0))) })
		if err == nil {
			d = draft.Named(ctx, draftDatabase{db}, r, tables)
		}
		return err
	})
	return d
}

// draftDatabase implements draft.Database.
type draftDatabase struct{ db *sqlite3.Conn }

// draftColumns takes the name of a table. A foreign key that names no column refers to the primary key.
const draftColumns = `SELECT s.name, c.name, c.type, c.pk > 0,
		(c."notnull" OR c.pk > 0) AND c.dflt_value IS NULL AND NOT (c.pk > 0 AND upper(c.type) = 'INTEGER'), s.sql,
		p.name, coalesce(k."to", (SELECT name FROM pragma_table_info(p.name) WHERE pk = 1))
	FROM sqlite_schema s JOIN pragma_table_info(s.name) c LEFT JOIN pragma_foreign_key_list(s.name) k ON k."from" = c.name
		LEFT JOIN sqlite_schema p ON p.name = k."table" COLLATE NOCASE
	WHERE s.name = %s GROUP BY c.cid ORDER BY c.cid`

func (d draftDatabase) Columns(_ context.Context, table string) (columns []draft.Column, err error) {
	err = query(d.db, fmt.Sprintf(draftColumns, sqlite3.Quote(strings.Trim(table, `"`))), func(row *sqlite3.Stmt) {
		c := draft.Column{
			Table: sqlite3.QuoteIdentifier(row.ColumnText(0)), Name: row.ColumnText(1), Quoted: sqlite3.QuoteIdentifier(row.ColumnText(1)),
			Kind: draft.KindOf(row.ColumnText(2)), Key: row.ColumnBool(3), Required: row.ColumnBool(4),
		}
		if c.Kind == draft.Number {
			c.Size = 9 // the service may read it into 32 bits
		}
		listsValues := regexp.MustCompile(`(?i)\b` + regexp.QuoteMeta(c.Name) + `\W?\s+IN\s*\([^)]*\)`)
		c.Allowed = draft.Labels(listsValues.FindString(row.ColumnText(5)))
		if parent := row.ColumnText(6); parent != "" {
			c.Parent, c.ParentColumn = sqlite3.QuoteIdentifier(parent), row.ColumnText(7)
		}
		columns = append(columns, c)
	})
	return columns, err
}

func (d draftDatabase) Count(_ context.Context, sql string) (n int, err error) {
	err = query(d.db, sql, func(row *sqlite3.Stmt) { n = row.ColumnInt(0) })
	return n, err
}

func (draftDatabase) Insert(table string, columns []draft.Column, literals []string) []string {
	return []string{"INSERT INTO " + table + " " + draft.Values(columns, "VALUES", literals) + ";"} // Named gives at least one
}

// Fill needs a trigger, since SQLite cannot change a default.
func (draftDatabase) Fill(c draft.Column, literal string) []string {
	update := fmt.Sprintf("UPDATE %s SET %s = %s WHERE %[2]s = 0;", c.Table, c.Quoted, literal)
	name := sqlite3.QuoteIdentifier("fill_" + strings.Trim(c.Table, `"`) + "_" + c.Name)
	return []string{update, fmt.Sprintf("CREATE TRIGGER %s AFTER INSERT ON %s BEGIN %s END;", name, c.Table, update)}
}
