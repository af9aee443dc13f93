package pgstore

import (
	"context"
	"encoding/binary"
	"fmt"
	"strconv"
	"strings"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/draft"
	"github.com/idemstorm/idemstorm/harness/store/statement"
	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
)

// MissingRow implements store.Drafter.
func (s *Store) MissingRow(ctx context.Context, r store.Refused) store.Draft {
	const foreignKeyViolation = "23503"
	conn, err := evidence.Connect(ctx, s.DSN())
	if err != nil {
		return store.Draft{}
	}
	defer evidence.Release(ctx, conn)
	var statements []draft.Statement
	for _, ended := range r.Steps {
		native, is := ended.Step.Native.(*pgwire.Step)
		if !is || len(native.Executes) != 1 {
			continue
		}
		sent, o := native.Executes[0], ended.Outcome
		s := draft.Statement{
			Table: firstTable(sent.SQL), SQL: sent.SQL, FoundNothing: o.Code == "" && o.Rows == 0, LacksParent: o.Code == foreignKeyViolation,
		}
		for _, p := range sent.Params {
			s.Params = append(s.Params, draftValue(p))
		}
		statements = append(statements, s)
	}
	return draft.Sought(ctx, draftDatabase{conn}, r, statements)
}

// firstTable is the quoted name of the first table that a statement names; "" for none.
func firstTable(sql string) string {
	for _, s := range statement.Parse(sql).Statements {
		if len(s.Tables) == 0 {
			continue
		}
		t := s.Tables[0]
		if t.Schema == "" {
			return pgx.Identifier{t.Name}.Sanitize()
		}
		return pgx.Identifier{t.Schema, t.Name}.Sanitize()
	}
	return ""
}

// draftValue reads a parameter. A binary one of a rarer type stays unknown.
func draftValue(p pgwire.Param) *draft.Value {
	switch {
	case p.Value == nil:
		return nil
	case !p.Binary:
		return &draft.Value{Text: string(p.Value), Known: true}
	}
	return &draft.Value{Decode: func(c draft.Column) draft.Value {
		text := string(p.Value)
		switch size := len(p.Value); {
		case c.Type == "text", c.Type == "varchar", c.Type == "bpchar", c.Type == "citext", len(c.Allowed) > 0:
		case c.Kind == draft.UUID && size == len(uuid.UUID{}):
			text = uuid.UUID(p.Value).String()
		case c.Kind == draft.Boolean && size == 1:
			text = strconv.FormatBool(p.Value[0] != 0)
		case c.Kind == draft.Number && strings.HasPrefix(c.Type, "int") && size <= 8:
			text = strconv.FormatUint(binary.BigEndian.Uint64(append(make([]byte, 8-size), p.Value...)), 10)
		default:
			return draft.Value{}
		}
		return draft.Value{Text: text, Known: true}
	}}
}

// draftDatabase implements draft.Database.
type draftDatabase struct{ conn *pgx.Conn }

const columnsOf = `SELECT r.oid::regclass::text, a.attname::text, quote_ident(a.attname), t.typname::text, t.typcategory::text, a.atttypmod,
		a.attnotnull AND NOT a.atthasdef AND a.attidentity = '', pg_get_serial_sequence(r.oid::regclass::text, a.attname) IS NOT NULL,
		array(SELECT enumlabel::text FROM pg_enum WHERE enumtypid = t.oid ORDER BY enumsortorder) || array(
			SELECT m[1] FROM pg_constraint k, regexp_matches(pg_get_constraintdef(k.oid), '''(\w+)''', 'g') m
			WHERE k.conrelid = r.oid AND k.contype = 'c' AND k.conkey = ARRAY[a.attnum] AND t.typcategory = 'S'),
		coalesce(f.confrelid::regclass::text, ''), coalesce(p.attname::text, '')
	FROM pg_class r JOIN pg_attribute a ON a.attrelid = r.oid JOIN pg_type t ON t.oid = a.atttypid
		LEFT JOIN LATERAL (SELECT * FROM pg_constraint WHERE conrelid = r.oid AND contype = 'f' AND conkey = ARRAY[a.attnum] LIMIT 1) f ON true
		LEFT JOIN pg_attribute p ON p.attrelid = f.confrelid AND p.attnum = f.confkey[1]
	WHERE r.oid = to_regclass($1) AND r.relkind IN ('r', 'p') AND r.relnamespace <> 'pg_catalog'::regnamespace
		AND a.attnum > 0 AND NOT a.attisdropped AND a.attgenerated = ''
	ORDER BY a.attnum`

// draftKinds has the kinds by the name of a type, or by its category in pg_type.
var draftKinds = map[string]draft.Kind{
	"A": draft.Document, "B": draft.Boolean, "D": draft.Time, "N": draft.Number, "json": draft.Document, "jsonb": draft.Document, "uuid": draft.UUID,
}

func (d draftDatabase) Columns(ctx context.Context, table string) ([]draft.Column, error) {
	const headerOfModifier = 4                     // is added to each length and precision
	rows, _ := d.conn.Query(ctx, columnsOf, table) // the rows have its error
	return pgx.CollectRows(rows, func(row pgx.CollectableRow) (c draft.Column, err error) {
		var category string
		var modifier int
		err = row.Scan(&c.Table, &c.Name, &c.Quoted, &c.Type, &category, &modifier, &c.Required, &c.Counted, &c.Allowed, &c.Parent, &c.ParentColumn)
		c.Kind, c.Size = max(draftKinds[c.Type], draftKinds[category]), map[string]int{"int2": 4, "int4": 9, "float4": 6}[c.Type]
		if m := modifier - headerOfModifier; m > 0 && c.Type == "numeric" {
			c.Size = max(m>>16-m&0xffff, 1) // the precision less the scale
		} else if m > 0 {
			c.Size = m
		}
		return c, err
	})
}

func (d draftDatabase) Count(ctx context.Context, sql string) (n int, err error) {
	err = d.conn.QueryRow(ctx, sql).Scan(&n)
	return n, err
}

func (draftDatabase) Insert(table string, columns []draft.Column, literals []string) []string {
	if len(columns) == 0 {
		return []string{"INSERT INTO " + table + " DEFAULT VALUES;"}
	}
	words, counters := "VALUES", []string{}
	for _, c := range columns {
		if c.Counted { // or the service's own rows would get the same number
			words = "OVERRIDING SYSTEM VALUE VALUES"
			counters = append(counters, fmt.Sprintf("SELECT setval(pg_get_serial_sequence(%s, %s), max(%s)) FROM %s;",
				draft.Quote(table), draft.Quote(c.Name), c.Quoted, table))
		}
	}
	return append([]string{"INSERT INTO " + table + " " + draft.Values(columns, words, literals) + ";"}, counters...)
}

func (draftDatabase) Fill(c draft.Column, literal string) []string {
	return draft.FillByDefault(c, literal)
}
