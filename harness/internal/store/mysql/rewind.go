package mysqlstore

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/go-sql-driver/mysql"

	"github.com/idemstorm/idemstorm/harness/internal/store"
)

const (
	// Triggers of the service change rows when others are put back. After that many rounds nothing may change any more.
	restoreRounds = 5

	// firstNumber and numbersEach make the generated numbers of two tables so long and different that none of them is equal by chance.
	firstNumber, numbersEach = 10_000_000, 10_000_000

	mysqlDeadlock = 1213
	tries         = 10
	smallTable    = 500 // rows of a table that is restored as a whole
)

// checkpoint saves the rows of a MySQL or MariaDB database, and puts them back. Triggers there do not see what a foreign key deletes. So all rows are copied and
// compared, which takes long if there are many.
type checkpoint struct {
	db     *sql.DB
	tables []*savedTable
}

type savedTable struct {
	name    string
	quoted  string
	columns []savedColumn
	key     []string // columns of the primary key
	indexed bool     // by others than the primary key
	counter string   // the column whose numbers the database makes; "" for none
	next    int64    // its next number
	rows    map[string]savedRow
}

type savedColumn struct {
	name, kind string
	generated  bool
}

type savedRow struct {
	values []sql.NullString
	count  int // of equal rows, in a table without a primary key
}

// Checkpoint implements store.Rewinder.
func (of *Store) Checkpoint(ctx context.Context) (store.Checkpoint, error) {
	config, err := mysql.ParseDSN(of.dsn)
	if err != nil {
		return nil, fmt.Errorf("connect to save the rows: %w", err)
	}
	config.Params = map[string]string{
		"foreign_key_checks": "0", "time_zone": "'+00:00'", "sql_mode": "'NO_AUTO_VALUE_ON_ZERO'", "innodb_lock_wait_timeout": "5", "lock_wait_timeout": "5",
	}
	db, err := sql.Open("mysql", config.FormatDSN())
	if err != nil {
		return nil, fmt.Errorf("connect to save the rows: %w", err)
	}
	s := &checkpoint{db: db}
	if err := s.save(ctx); err != nil {
		return nil, errors.Join(err, db.Close())
	}
	return s, nil
}

// Close ends the connections. It leaves the rows as they are.
func (s *checkpoint) Close(context.Context) error { return s.db.Close() }

const savedTablesSQL = `
SELECT c.table_name, c.column_name, c.data_type, COALESCE(c.generation_expression, '') <> '', c.column_key, c.extra LIKE '%auto_increment%'
FROM information_schema.columns c JOIN information_schema.tables t USING (table_schema, table_name)
WHERE table_schema = database() AND t.table_type = 'BASE TABLE'
ORDER BY c.table_name, c.ordinal_position`

// save makes the present rows those that Rewind puts back.
func (s *checkpoint) save(ctx context.Context) error {
	rows, err := s.db.QueryContext(ctx, savedTablesSQL)
	if err != nil {
		return fmt.Errorf("save the rows: %w", err)
	}
	defer rows.Close()
	numbers := map[string]int64{}
	for _, t := range s.tables {
		numbers[t.name] = t.next
	}
	s.tables = nil
	for rows.Next() {
		var table, index string
		var c savedColumn
		var counts bool
		if err := rows.Scan(&table, &c.name, &c.kind, &c.generated, &index, &counts); err != nil {
			return fmt.Errorf("save the rows: %w", err)
		}
		if len(s.tables) == 0 || s.tables[len(s.tables)-1].name != table {
			s.tables = append(s.tables, &savedTable{name: table, quoted: quoteSaved(table), next: numbers[table]})
		}
		t := s.tables[len(s.tables)-1]
		t.columns = append(t.columns, c)
		if index == "PRI" {
			t.key = append(t.key, c.name)
		}
		t.indexed = t.indexed || index != "PRI" && index != ""
		if counts && (c.kind == "int" || c.kind == "bigint") {
			t.counter = c.name
		}
	}
	if err := rows.Err(); err != nil {
		return fmt.Errorf("save the rows: %w", err)
	}
	for i, t := range s.tables {
		if t.counter != "" && t.next == 0 {
			t.next = int64(firstNumber + i*numbersEach)
			if err := s.setCounter(ctx, t); err != nil {
				return err
			}
		}
	}
	for _, t := range s.tables {
		if t.rows, err = t.read(ctx, s.db); err != nil {
			return err
		}
	}
	return nil
}

func (s *checkpoint) setCounter(ctx context.Context, t *savedTable) error {
	if _, err := s.db.ExecContext(ctx, fmt.Sprintf("ALTER TABLE %s AUTO_INCREMENT = %d", t.quoted, t.next)); err != nil {
		return fmt.Errorf("number the rows of %s: %w", t.name, err)
	}
	return nil
}

func quoteSaved(name string) string { return "`" + strings.ReplaceAll(name, "`", "``") + "`" }

// read returns the rows of a table by their contents.
func (t *savedTable) read(ctx context.Context, db *sql.DB) (map[string]savedRow, error) {
	rows, err := db.QueryContext(ctx, "SELECT * FROM "+t.quoted)
	if err != nil {
		return nil, fmt.Errorf("read the rows of %s: %w", t.name, err)
	}
	defer rows.Close()
	out := map[string]savedRow{}
	for rows.Next() {
		row := savedRow{values: make([]sql.NullString, len(t.columns))}
		into := make([]any, len(row.values))
		for i := range row.values {
			into[i] = &row.values[i]
		}
		if err := rows.Scan(into...); err != nil {
			return nil, fmt.Errorf("read the rows of %s: %w", t.name, err)
		}
		contents := ""
		for _, value := range row.values {
			if value.Valid {
				contents += strconv.Quote(value.String) + " "
			} else {
				contents += "NULL "
			}
		}
		row.count = out[contents].count + 1
		out[contents] = row
	}
	if err := rows.Err(); err != nil {
		return nil, fmt.Errorf("read the rows of %s: %w", t.name, err)
	}
	return out, nil
}

// Rewind puts the rows back, and returns what had changed. Nothing else may be writing.
func (s *checkpoint) Rewind(ctx context.Context) (changes []store.RowChange, err error) {
	for round := range restoreRounds {
		type difference struct {
			*savedTable
			added, removed []savedRow
		}
		var found []difference
		for _, t := range s.tables {
			now, err := t.read(ctx, s.db)
			if err != nil {
				return nil, err
			}
			if added, removed := missing(now, t.rows), missing(t.rows, now); len(added)+len(removed) > 0 {
				found = append(found, difference{t, added, removed})
			}
		}
		if len(found) == 0 {
			break
		}
		for _, d := range found {
			if round == 0 { // later differences are made by putting rows back
				for _, row := range d.removed {
					changes = append(changes, d.change(row, false))
				}
				for _, row := range d.added {
					changes = append(changes, d.change(row, true))
				}
			}
			if err := s.restore(ctx, d.savedTable, d.added, d.removed); err != nil {
				return nil, fmt.Errorf("put the rows of %s back: %w", d.name, err)
			}
		}
	}
	return changes, nil
}

// missing are the rows of one set that another one lacks.
func missing(in, from map[string]savedRow) (out []savedRow) {
	var order []string
	for contents := range in {
		order = append(order, contents)
	}
	slices.Sort(order)
	for _, contents := range order {
		for range in[contents].count - from[contents].count {
			out = append(out, in[contents])
		}
	}
	return out
}

// restore removes the added rows of a table, and brings back the removed ones.
func (s *checkpoint) restore(ctx context.Context, t *savedTable, added, removed []savedRow) error {
	if len(t.rows) <= smallTable && (t.indexed || t.keysOf(added) != t.keysOf(removed)) {
		return s.restoreWholeTable(ctx, t, added)
	}
	for try := 1; ; try++ {
		err := s.restoreOnce(ctx, t, added, removed)
		var failed *mysql.MySQLError
		if !errors.As(err, &failed) || failed.Number != mysqlDeadlock || try == tries {
			return err
		}
	}
}

// keysOf are the primary keys of some rows, in one text.
func (t *savedTable) keysOf(rows []savedRow) string {
	var keys []string
	for _, row := range rows {
		key := ""
		for i, c := range t.columns {
			if slices.Contains(t.key, c.name) {
				key += strconv.Quote(row.values[i].String)
			}
		}
		keys = append(keys, key)
	}
	slices.Sort(keys)
	return strings.Join(keys, " ")
}

// restoreWholeTable fills a table anew. The server keeps deleted rows for a while, and locks them as if they were there: the next schedule would meet them.
func (s *checkpoint) restoreWholeTable(ctx context.Context, t *savedTable, added []savedRow) error {
	for i, c := range t.columns {
		for _, row := range added {
			if n, err := strconv.ParseInt(row.values[i].String, 10, 64); err == nil && c.name == t.counter {
				t.next = max(t.next, n+1)
			}
		}
	}
	if _, err := s.db.ExecContext(ctx, "TRUNCATE "+t.quoted); err != nil {
		return err
	}
	if err := s.restoreOnce(ctx, t, nil, missing(t.rows, nil)); err != nil || t.counter == "" {
		return err
	}
	return s.setCounter(ctx, t)
}

func (s *checkpoint) restoreOnce(ctx context.Context, t *savedTable, added, removed []savedRow) error {
	tx, err := s.db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback() }() // does nothing after the commit
	var written, marks []string
	for _, c := range t.columns {
		if !c.generated {
			written, marks = append(written, quoteSaved(c.name)), append(marks, "?")
		}
	}
	for _, row := range added {
		var equal []string
		var values []any
		for i, c := range t.columns {
			if len(t.key) == 0 && !c.generated || slices.Contains(t.key, c.name) {
				equal, values = append(equal, quoteSaved(c.name)+" <=> ?"), append(values, row.values[i])
			}
		}
		if _, err := tx.ExecContext(ctx, fmt.Sprintf("DELETE FROM %s WHERE %s LIMIT 1", t.quoted, strings.Join(equal, " AND ")), values...); err != nil {
			return err
		}
	}
	for _, row := range removed {
		var values []any
		for i, c := range t.columns {
			if !c.generated {
				values = append(values, row.values[i])
			}
		}
		if _, err := tx.ExecContext(ctx, fmt.Sprintf("INSERT INTO %s (%s) VALUES (%s)", t.quoted, strings.Join(written, ", "), strings.Join(marks, ", ")), values...); err != nil {
			return err
		}
	}
	return tx.Commit()
}

func (t *savedTable) change(row savedRow, added bool) store.RowChange {
	values := map[string]any{}
	for i, c := range t.columns {
		switch value := row.values[i]; {
		case !value.Valid:
			values[c.name] = nil
		case slices.Contains([]string{"tinyint", "smallint", "mediumint", "int", "bigint", "decimal", "float", "double", "year"}, c.kind):
			values[c.name] = json.Number(value.String)
		default:
			values[c.name] = value.String
		}
	}
	object, _ := json.Marshal(values) // texts and numbers always can be
	return store.RowChange{Table: t.name, Key: t.key, Added: added, Row: object}
}
