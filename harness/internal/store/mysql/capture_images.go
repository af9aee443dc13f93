package mysqlstore

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/go-mysql-org/go-mysql/mysql"
	"github.com/go-mysql-org/go-mysql/replication"
	"github.com/google/uuid"
	"golang.org/x/text/encoding/htmlindex"

	"github.com/idemstorm/idemstorm/harness/internal/change/capture"
	"github.com/idemstorm/idemstorm/harness/internal/rule/effect"
)

// loggedTable decodes row images, with the columns that the table had at the time of the write.
type loggedTable struct {
	capture.Table
	columns []loggedColumn
}

type loggedColumn struct {
	mysqlColumn // from the catalog, if the column still exists: the log has MariaDB's JSON and UUID as strings

	storage           byte
	size              int // of a BINARY column
	binary, enum, set bool
	labels            []string
}

// loggedTable returns nil if the changes of the table are not taken from the log.
func (s *mysqlServer) loggedTable(e *replication.TableMapEvent) *loggedTable {
	t := &loggedTable{Table: capture.Table{Store: effect.MySQL, Name: s.tableName(string(e.Schema), string(e.Table))}}
	known := s.tables[t.Name]
	if known == nil {
		known = &mysqlTable{}
	}
	if !s.inScope(string(e.Schema)) || known.sequence || known.rows != nil {
		return nil
	}
	const binaryCollation = 63
	collations, enums, sets := e.CollationMap(), e.EnumStrValueMap(), e.SetStrValueMap()
	for i, name := range e.ColumnNameString() {
		c := loggedColumn{
			mysqlColumn: mysqlColumn{name: name}, storage: e.ColumnType[i], binary: collations[i] == binaryCollation,
			enum: e.IsEnumColumn(i), set: e.IsSetColumn(i), labels: slices.Concat(enums[i], sets[i]),
		}
		if at := slices.IndexFunc(known.columns, func(c mysqlColumn) bool { return c.name == name }); at >= 0 {
			c.mysqlColumn = known.columns[at]
		}
		if c.binary && c.storage == mysql.MYSQL_TYPE_STRING {
			c.size = int(e.ColumnMeta[i] & 0xff)
		}
		if slices.Contains(e.PrimaryKey, uint64(i)) {
			t.Key = append(t.Key, name)
		}
		t.columns = append(t.columns, c)
	}
	return t
}

func (t *loggedTable) appendRows(changes []effect.Change, tx string, e *replication.RowsEvent) ([]effect.Change, error) {
	var before []byte
	for i, image := range e.Rows {
		if len(image) != len(t.columns) || len(e.SkippedColumns[i]) > 0 || e.Type() == replication.EnumRowsEventTypeUnknown {
			return nil, fmt.Errorf("a row of %s is incomplete; the service must not change the binlog_row settings", t.Name)
		}
		row, err := t.decode(image)
		switch {
		case err != nil:
			return nil, fmt.Errorf("a row of %s: %w", t.Name, err)
		case e.Type() == replication.EnumRowsEventTypeInsert:
			changes = t.AppendWrite(changes, tx, nil, row)
		case e.Type() == replication.EnumRowsEventTypeDelete:
			changes = t.AppendWrite(changes, tx, row, nil)
		case i%2 == 0: // an update has two images
			before = row
		default:
			changes = t.AppendWrite(changes, tx, before, row)
		}
	}
	return changes, nil
}

func (t *loggedTable) decode(image []any) ([]byte, error) {
	row := make(map[string]any, len(image))
	for i, c := range t.columns {
		// MariaDB adds a hidden column for a unique index of long values.
		if hidden := c.kind == "" && strings.HasPrefix(c.name, "DB_ROW_HASH_"); !hidden {
			row[c.name] = c.value(image[i])
		}
	}
	return json.Marshal(row)
}

func (c loggedColumn) value(logged any) any {
	switch v := logged.(type) {
	case int64:
		if c.enum || c.set {
			return c.fromLabels(v)
		}
		if c.storage == mysql.MYSQL_TYPE_BIT {
			return uint64(v)
		}
	case []byte:
		return c.fromString(string(v))
	case string:
		return c.fromString(v)
	}
	return logged
}

func (c loggedColumn) fromLabels(n int64) string {
	var chosen []string
	for i, label := range c.labels {
		if c.enum && n == int64(i+1) || c.set && n>>i&1 == 1 {
			chosen = append(chosen, c.inUTF8(label))
		}
	}
	return strings.Join(chosen, ",")
}

func (c loggedColumn) fromString(s string) any {
	switch c.storage {
	case mysql.MYSQL_TYPE_NEWDECIMAL:
		return capture.Number(s)
	case mysql.MYSQL_TYPE_DATETIME, mysql.MYSQL_TYPE_DATETIME2:
		return strings.Replace(s, " ", "T", 1)
	case mysql.MYSQL_TYPE_TIMESTAMP, mysql.MYSQL_TYPE_TIMESTAMP2:
		if at, err := time.Parse(time.DateTime, s); err == nil {
			return at
		}
		return time.Unix(0, 0).UTC() // 0000-00-00
	case mysql.MYSQL_TYPE_GEOMETRY:
		const srid = 4
		return hex.EncodeToString([]byte(s[min(srid, len(s)):]))
	case mysql.MYSQL_TYPE_VECTOR:
		return hex.EncodeToString([]byte(s))
	}
	if c.binary {
		padded := make([]byte, max(len(s), c.size)) // the log omits zeros at the end
		copy(padded, s)
		return c.fromBytes(padded)
	}
	s = c.inUTF8(s)
	if (c.kind == "json" || c.storage == mysql.MYSQL_TYPE_JSON) && json.Valid([]byte(s)) {
		return json.RawMessage(s)
	}
	return s
}

func (c loggedColumn) fromBytes(b []byte) string {
	switch c.kind {
	case "uuid":
		if id, err := uuid.FromBytes(b); err == nil {
			return id.String()
		}
	case "inet4", "inet6":
		if address, ok := netip.AddrFromSlice(b); ok {
			return address.String()
		}
	}
	return capture.Bytes(string(b))
}

// charsetNames has the standard names of the character sets that MySQL names in its own way.
var charsetNames = map[string]string{
	"ucs2": "utf-16be", "utf16": "utf-16be", "utf16le": "utf-16le", "koi8r": "koi8-r", "koi8u": "koi8-u",
	"ujis": "euc-jp", "euckr": "euc-kr", "cp932": "shift_jis",
}

func (c loggedColumn) inUTF8(s string) string {
	name, differs := charsetNames[c.charset]
	if !differs {
		name = c.charset
	}
	if charset, err := htmlindex.Get(name); err == nil {
		if decoded, err := charset.NewDecoder().String(s); err == nil {
			return decoded
		}
	}
	return capture.Text(s)
}
