package mysqlstore

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/google/uuid"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/unicode/utf32"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/capture"
	"github.com/idemstorm/idemstorm/harness/store/mysql/binlog"
)

// loggedTable decodes row images, with the columns that the table had at the time of the write.
type loggedTable struct {
	capture.Table
	columns []mysqlColumn // from the catalog, if they still exist: the log has MariaDB's JSON and UUID as strings
}

// loggedTable returns nil if the changes of the table are not taken from the log.
func (s *mysqlServer) loggedTable(e *binlog.Table) *loggedTable {
	t := &loggedTable{Table: capture.Table{Store: effect.MySQL, Name: s.tableName(e.Schema, e.Name)}}
	known := s.tables[t.Name]
	if known == nil {
		known = &mysqlTable{}
	}
	if !s.inScope(e.Schema) || known.sequence || known.rows != nil {
		return nil
	}
	for _, logged := range e.Columns {
		c := mysqlColumn{name: logged.Name}
		if at := slices.IndexFunc(known.columns, func(c mysqlColumn) bool { return c.name == logged.Name }); at >= 0 {
			c = known.columns[at]
		}
		if logged.Primary {
			t.Key = append(t.Key, c.name)
		}
		t.columns = append(t.columns, c)
	}
	return t
}

func (t *loggedTable) appendRows(writes []write, tx string, e binlog.Event) ([]write, error) {
	images, err := e.Rows()
	if errors.Is(err, binlog.ErrPartial) {
		return nil, fmt.Errorf("a row of %s is incomplete; the service must not change the binlog_row settings", t.Name)
	} else if err != nil {
		return nil, fmt.Errorf("a row of %s: %w", t.Name, err)
	}
	add := func(before, after []byte) { writes = append(writes, write{t.Table, tx, before, after, e.Unchecked}) }
	var before []byte
	for i, image := range images {
		row, err := t.decode(image)
		switch {
		case err != nil:
			return nil, fmt.Errorf("a row of %s: %w", t.Name, err)
		case e.Kind == binlog.Insert:
			add(nil, row)
		case e.Kind == binlog.Delete:
			add(row, nil)
		case i%2 == 0: // an update has two images
			before = row
		default:
			add(before, row)
		}
	}
	return writes, nil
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

// value converts a value of the log into what a query of the column shows.
func (c mysqlColumn) value(logged any) any {
	switch v := logged.(type) {
	case binlog.Labels:
		for i, label := range v {
			v[i] = c.inUTF8(label)
		}
		return strings.Join(v, ",")
	case binlog.Bytes:
		return c.fromBytes(v)
	case binlog.Text:
		s := c.inUTF8(string(v))
		if c.kind == "json" && json.Valid([]byte(s)) {
			return json.RawMessage(s)
		}
		return s
	}
	return logged
}

func (c mysqlColumn) fromBytes(b []byte) string {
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

// decoder is nil for a character set that is not known.
func (c mysqlColumn) decoder() *encoding.Decoder {
	if c.charset == "utf32" { // which HTML lacks
		return utf32.UTF32(utf32.BigEndian, utf32.IgnoreBOM).NewDecoder()
	}
	charset, err := htmlindex.Get(cmp.Or(charsetNames[c.charset], c.charset))
	if err != nil {
		return nil
	}
	return charset.NewDecoder()
}

func (c mysqlColumn) inUTF8(s string) string {
	if decoder := c.decoder(); decoder != nil {
		if decoded, err := decoder.String(s); err == nil {
			return decoded
		}
	}
	return capture.Text(s)
}
