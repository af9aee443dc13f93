package sqlite

import (
	"encoding/json"
	"errors"
	"math"
	"strconv"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// table is a table at one moment.
type table struct {
	key  []string // columns that identify a row
	rows map[string]int
}

// contents are the tables of a database.
type contents struct {
	tables  map[string]table
	virtual map[string]string // the tables whose rows only their module can read, with that module
}

// readContents opens a database that nobody else uses, and reads all of it.
func readContents(path string) (c contents, err error) {
	db, err := sqlite3.OpenFlags(path, sqlite3.OPEN_READWRITE)
	if err != nil {
		return c, err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	_, err = db.Config(sqlite3.DBCONFIG_NO_CKPT_ON_CLOSE, true)
	if err = errors.Join(err, db.AnyCollationNeeded()); err != nil {
		return c, err
	}
	var names []string
	c.tables, c.virtual = map[string]table{}, map[string]string{}
	const list = `SELECT name, rootpage = 0, sql FROM sqlite_schema WHERE type = 'table' AND substr(name, 1, 7) <> 'sqlite_' AND name <> '` + ownName + `'`
	err = query(db, list, func(row *sqlite3.Stmt) {
		if row.ColumnBool(1) {
			c.virtual[row.ColumnText(0)] = moduleOf(row.ColumnText(2))
		} else {
			names = append(names, row.ColumnText(0))
		}
	})
	if err != nil {
		return c, err
	}
	for _, name := range names {
		columns, key, err := columnsOf(db, name)
		if err == nil && !isShadow(name, columns, c.virtual) {
			c.tables[name], err = readTable(db, name, columns, key)
		}
		if err != nil {
			return c, err
		}
	}
	return c, nil
}

func columnsOf(db *sqlite3.Conn, name string) (columns, key []string, err error) {
	const computed = 2 // when it is read, perhaps by a function of the service
	err = query(db, "SELECT name, pk, hidden FROM pragma_table_xinfo("+sqlite3.Quote(name)+")", func(row *sqlite3.Stmt) {
		if row.ColumnInt(2) != computed {
			columns = append(columns, row.ColumnText(0))
		}
		if row.ColumnInt(1) > 0 {
			key = append(key, row.ColumnText(0))
		}
	})
	return columns, key, err
}

func readTable(db *sqlite3.Conn, name string, columns, key []string) (table, error) {
	t := table{key: key}
	if t.key == nil {
		t.key, columns = []string{"_rowid_"}, append(columns, "_rowid_")
	}
	t.rows = map[string]int{}
	return t, query(db, "SELECT "+quoteAll(columns)+" FROM "+sqlite3.QuoteIdentifier(name), func(row *sqlite3.Stmt) {
		t.rows[string(encode(row, columns))]++
	})
}

func quoteAll(columns []string) string {
	var quoted []string
	for _, column := range columns {
		quoted = append(quoted, sqlite3.QuoteIdentifier(column))
	}
	return strings.Join(quoted, ", ")
}

// encode returns a row as a JSON object.
func encode(row *sqlite3.Stmt, columns []string) []byte {
	values := make(map[string]any, len(columns))
	for i, column := range columns {
		values[column] = value(row, i)
	}
	encoded, _ := json.Marshal(values) // it has only plain values
	return encoded
}

func value(row *sqlite3.Stmt, column int) any {
	switch row.ColumnType(column) {
	case sqlite3.NULL:
		return nil
	case sqlite3.INTEGER:
		return row.ColumnInt64(column)
	case sqlite3.FLOAT:
		if n := row.ColumnFloat(column); math.IsInf(n, 0) {
			return strconv.FormatFloat(n, 'g', -1, 64)
		}
		return row.ColumnFloat(column)
	case sqlite3.TEXT: // also in a database that stores UTF-16
		return capture.Text(row.ColumnText(column))
	}
	return capture.Text(string(row.ColumnRawBlob(column)))
}

func query(db *sqlite3.Conn, sql string, each func(*sqlite3.Stmt)) error {
	rows, _, err := db.Prepare(sql)
	if err != nil {
		return err
	}
	for rows.Step() {
		each(rows)
	}
	return errors.Join(rows.Err(), rows.Close())
}
