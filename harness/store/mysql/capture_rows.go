package mysqlstore

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// mysqlTable is a table with the columns that it had at one time.
type mysqlTable struct {
	capture.Table
	schema, bare  string
	columns       []mysqlColumn
	counter       string         // the column with AUTO_INCREMENT
	transactional bool           // a rollback undoes its writes
	versioned     bool           // MariaDB keeps the history of its rows
	sequence      bool           // of MariaDB, which stores it as a table; it is not captured
	rows          capture.RowSet // nil unless the table is compared
	cascades      []*cascade     // its foreign keys that write to it
}

type mysqlColumn struct{ name, kind, charset string }

func (t *mysqlTable) quoted() string { return quoted(t.schema, t.bare) }

// format returns the SQL that writes a value of the column in any session, and the function that reads it.
func (c mysqlColumn) format() (sql string, value func(string) any) {
	inHex := func(s string) any { return hex.EncodeToString([]byte(s)) }
	switch c.kind {
	case "tinyint", "smallint", "mediumint", "int", "bigint", "decimal", "double", "year", "bit":
		return "%s + 0", capture.Number // without the zeros of ZEROFILL
	case "float":
		return "%s + 0e0", func(s string) any { // its own text has only six digits
			f, _ := strconv.ParseFloat(s, 64)
			return float32(f)
		}
	case "binary", "varbinary", "tinyblob", "blob", "mediumblob", "longblob":
		return "%s", func(s string) any { return capture.Bytes(s) }
	case "vector":
		return "%s", inHex
	case "geometry", "point", "linestring", "polygon", "multipoint", "multilinestring", "multipolygon",
		"geometrycollection", "geomcollection":
		return "ST_AsBinary(%s)", inHex
	case "timestamp":
		return "IFNULL(UNIX_TIMESTAMP(%s), 0)", func(s string) any {
			since, _ := time.ParseDuration(s + "s")
			return time.Unix(0, 0).Add(since).UTC()
		}
	case "datetime":
		return "%s", func(s string) any { return strings.Replace(s, " ", "T", 1) }
	}
	return "CONVERT(%s USING utf8mb4)", func(s string) any {
		if c.kind == "json" && json.Valid([]byte(s)) {
			return json.RawMessage(s)
		}
		return capture.Text(s)
	}
}

// unreadable stands for a row that the server could not write down.
const unreadable = "'?'"

// encoding is the SQL for a row: each value as "length:bytes", or "-:" for NULL. JSON_OBJECT differs between the
// servers.
func (t *mysqlTable) encoding(row string) string {
	var values []string
	for _, c := range t.columns {
		name := row + "." + quoted(c.name)
		sql, _ := c.format()
		value := "CAST(" + fmt.Sprintf(sql, name) + " AS BINARY)"
		values = append(values, fmt.Sprintf("IF(%s IS NULL, '-:', CONCAT(LENGTH(%s), ':', %[2]s))", name, value))
	}
	return "IFNULL(CONCAT(" + strings.Join(values, ", ") + "), " + unreadable + ")"
}

// decode returns an encoded row as JSON, or nil for "".
func (t *mysqlTable) decode(encoded string) ([]byte, error) {
	if encoded == "" {
		return nil, nil
	}
	row := make(map[string]any, len(t.columns))
	for _, c := range t.columns {
		length, rest, _ := strings.Cut(encoded, ":")
		if length == "-" {
			row[c.name], encoded = nil, rest
			continue
		}
		n, err := strconv.Atoi(length)
		if err != nil || n < 0 || n > len(rest) {
			return nil, fmt.Errorf("a row of %s could not be read: it is larger than max_allowed_packet", t.Name)
		}
		_, value := c.format()
		row[c.name], encoded = value(rest[:n]), rest[n:]
	}
	return json.Marshal(row)
}

func (t *mysqlTable) readRows(ctx context.Context, q querier) (capture.RowSet, error) {
	rows := capture.RowSet{}
	if err := eachRow(ctx, q, "SELECT "+t.encoding(t.quoted())+" FROM "+t.quoted(), func(v []string) error {
		row, err := t.decode(v[0])
		rows[string(row)]++
		return err
	}); err != nil {
		return nil, fmt.Errorf("read the rows of %s: %w", t.Name, err)
	}
	return rows, nil
}
