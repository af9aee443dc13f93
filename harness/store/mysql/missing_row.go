package mysqlstore

import (
	"context"
	"database/sql"
	"fmt"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/draft"
)

// MissingRow implements store.Drafter.
func (s *Store) MissingRow(ctx context.Context, r store.Refused) store.Draft {
	const foreignKeyViolation = "1452"
	db, err := s.db()
	if err != nil {
		return store.Draft{}
	}
	var statements []draft.Statement
	for _, ended := range r.Steps {
		o := ended.Outcome
		s := draft.Statement{SQL: standardSQL(ended.Step.SQL), FoundNothing: o.Code == "" && o.Rows == 0, LacksParent: o.Code == foreignKeyViolation}
		if m := firstTable.FindStringSubmatch(s.SQL); m != nil {
			s.Table = quoteName(m[1])
		}
		if params, bound := ended.Step.Native.(boundParams); bound {
			for _, text := range params() {
				s.Params = append(s.Params, draftValue(text))
			}
		}
		statements = append(statements, s)
	}
	return draft.Sought(ctx, draftDatabase{db}, r, statements)
}

func draftValue(text *string) *draft.Value {
	if text == nil {
		return nil
	}
	return &draft.Value{Text: strings.ReplaceAll(*text, `\`, `\\`), Known: utf8.ValidString(*text)}
}

var (
	firstTable  = regexp.MustCompile(`(?i)\b(?:from|update|into)\s+(?:"?\w+"?\.)?"?(\w+)`)
	noiseOrMark = regexp.MustCompile(sqlNoise.String() + `|\?`)
)

// standardSQL spells a statement as draft.Statement needs it.
func standardSQL(sql string) string {
	marks := 0
	return noiseOrMark.ReplaceAllStringFunc(sql, func(text string) string {
		switch text[0] {
		case '?':
			marks++
			return fmt.Sprint("$", marks)
		case '`':
			return strings.ReplaceAll(text, "`", `"`)
		case '\'', '"':
			return draft.Quote(strings.NewReplacer(`\\`, `\\`, `\'`, "'", "''", "'").Replace(text[1 : len(text)-1]))
		}
		return " "
	})
}

func quoteName(name string) string { return "`" + strings.ReplaceAll(name, "`", "``") + "`" }

// draftDatabase implements draft.Database.
type draftDatabase struct{ db *sql.DB }

const columnsOf = `SELECT c.column_name, c.data_type, c.column_type,
		coalesce(c.numeric_precision - coalesce(c.numeric_scale, 0), least(c.character_maximum_length, 100), 0),
		c.is_nullable = 'NO' AND c.column_default IS NULL AND c.extra NOT LIKE '%auto_increment%',
		coalesce(min(k.referenced_table_name), ''), coalesce(min(k.referenced_column_name), '')
	FROM information_schema.columns c LEFT JOIN information_schema.key_column_usage k
		ON k.table_schema = c.table_schema AND k.table_name = c.table_name AND k.column_name = c.column_name
	WHERE c.table_schema = database() AND c.table_name = ? AND coalesce(c.generation_expression, '') = ''
	GROUP BY 1, 2, 3, 4, 5, c.ordinal_position ORDER BY c.ordinal_position`

func (d draftDatabase) Columns(ctx context.Context, table string) (columns []draft.Column, _ error) {
	name := strings.Trim(table, "`\"")
	var created string // only this shows the checks in both MySQL and MariaDB; a view has none
	_ = d.db.QueryRowContext(ctx, "SHOW CREATE TABLE "+quoteName(name)).Scan(new(string), &created)
	rows, err := d.db.QueryContext(ctx, columnsOf, name)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		c, definition := draft.Column{Table: quoteName(name)}, ""
		if err := rows.Scan(&c.Name, &c.Type, &definition, &c.Size, &c.Required, &c.Parent, &c.ParentColumn); err != nil {
			return nil, err
		}
		c.Quoted, c.Kind, c.Allowed = quoteName(c.Name), draft.KindOf(definition), draft.Labels(definition)
		followChecks(&c, created)
		if strings.HasSuffix(c.Type, "int") {
			c.Size-- // its first digit does not reach 9
		}
		if c.Parent != "" {
			c.Parent = quoteName(c.Parent)
		}
		columns = append(columns, c)
	}
	return columns, rows.Err()
}

// followChecks narrows a column to what the checks of its table take. In MariaDB, JSON is a text with a check.
func followChecks(c *draft.Column, created string) {
	if strings.Contains(created, "json_valid("+c.Quoted+")") {
		c.Kind = draft.Document
	}
	if m := regexp.MustCompile(`CHECK \(+` + regexp.QuoteMeta(c.Quoted) + ` (?:in|=) ([^)]*)`).FindStringSubmatch(created); m != nil {
		c.Allowed = append(draft.Labels(m[1]), c.Allowed...)
	}
}

func (d draftDatabase) Count(ctx context.Context, sql string) (n int, err error) {
	err = d.db.QueryRowContext(ctx, sql).Scan(&n)
	return n, err
}

func (draftDatabase) Insert(table string, columns []draft.Column, literals []string) []string {
	return []string{"INSERT INTO " + table + " " + draft.Values(columns, "VALUES", literals) + ";"}
}

func (draftDatabase) Fill(c draft.Column, literal string) []string {
	return draft.FillByDefault(c, literal)
}
