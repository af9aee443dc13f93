package binlog

import (
	"fmt"
	"slices"
)

// Table is a table as it was at the time of a write.
type Table struct {
	Schema, Name string
	Columns      []Column

	named bool  // the log has the names of the columns
	err   error // why its rows cannot be decoded; it matters only if they are wanted
}

// Column describes the values of a column. These are nil, or:
//
//   - int64 or uint64 for integers, YEAR and BIT; float32, float64, and json.Number for DECIMAL
//   - time.Time for TIMESTAMP, and a string for other dates and times
//   - json.RawMessage for MySQL's JSON
//   - Labels for ENUM and SET
//   - a string of hexadecimal digits for vectors, and for geometries (as WKB)
//   - Bytes for binary strings
//   - Text for other strings
type Column struct {
	Name    string
	Primary bool // it is part of the primary key

	kind             byte
	size, scale      int // by kind: the most bytes or digits, or the bytes of a length; the digits after the point
	unsigned, binary bool
	labels           []string
}

// The values of string columns.
type (
	Bytes  []byte
	Text   string   // in the character set of the column
	Labels []string // the chosen ones, in the character set of the column
)

// The types of columns.
const (
	typeTiny       = 1
	typeShort      = 2
	typeLong       = 3
	typeFloat      = 4
	typeDouble     = 5
	typeNull       = 6
	typeTimestamp  = 7
	typeLongLong   = 8
	typeInt24      = 9
	typeDate       = 10
	typeTime       = 11
	typeDatetime   = 12
	typeYear       = 13
	typeVarchar    = 15
	typeBit        = 16
	typeTimestamp2 = 17
	typeDatetime2  = 18
	typeTime2      = 19
	typeVector     = 242
	typeJSON       = 245
	typeDecimal    = 246
	typeEnum       = 247
	typeSet        = 248
	typeBlob       = 252
	typeVarString  = 253
	typeString     = 254
	typeGeometry   = 255
)

var integerSizes = map[byte]int{typeTiny: 1, typeShort: 2, typeInt24: 3, typeLong: 4, typeLongLong: 8}

func (c *cursor) table(mariaDB bool) *Table {
	name := func() string {
		defer c.take(1) // a zero
		return string(c.sized(1))
	}
	c.take(2) // flags
	t := &Table{Schema: name(), Name: name()}
	kinds := c.text()
	sizes := &cursor{rest: c.text()}
	for _, kind := range kinds {
		t.Columns = append(t.Columns, sizes.column(kind))
	}
	t.err = sizes.err
	c.bitmap(len(kinds)) // which may be NULL
	for c.more() {
		kind := c.count(1)
		field := &cursor{rest: c.text()}
		if t.describe(kind, field, mariaDB); t.err == nil {
			t.err = field.err
		}
	}
	return t
}

// column reads the sizes of a column.
func (c *cursor) column(kind byte) Column {
	column := Column{kind: kind, size: integerSizes[kind]}
	switch kind {
	case typeFloat, typeDouble, typeBlob, typeGeometry, typeVector, typeJSON:
		column.size = c.count(1)
	case typeTimestamp2, typeDatetime2, typeTime2:
		column.scale = min(c.count(1), microDigits)
	case typeVarchar, typeVarString:
		column.size = c.count(2)
	case typeDecimal:
		column.size, column.scale = c.count(1), c.count(1)
	case typeBit:
		column.size = (c.count(1) + 8*c.count(1) + 7) / 8
	case typeString: // also ENUM and SET. Two bits of the real type, which are always set, hold the top of the size
		actual := c.count(1)
		column.kind, column.size = byte(actual|0x30), (^actual&0x30)<<4|c.count(1)
	case typeNull, typeYear, typeDate, typeTime, typeDatetime, typeTimestamp:
	default:
		if column.size == 0 {
			c.fail(fmt.Errorf("a column has the unknown type %d", kind))
		}
	}
	return column
}

// The optional fields of a table's description.
const (
	fieldSigns          = 1
	fieldDefaultCharset = 2
	fieldCharsets       = 3
	fieldNames          = 4
	fieldSetLabels      = 5
	fieldEnumLabels     = 6
	fieldKey            = 8
	fieldKeyPrefixes    = 9
)

const binaryCollation = 63

// describe reads an optional field. Most have one entry for each column of certain types.
func (t *Table) describe(field int, c *cursor, mariaDB bool) {
	switch field {
	case fieldSigns:
		numbers := t.having(typeTiny, typeShort, typeInt24, typeLong, typeLongLong, typeDecimal, typeFloat, typeDouble, typeYear)
		for i, column := range numbers {
			column.unsigned = bitmap(c.rest).has(i ^ 7) // the highest bit comes first
		}
	case fieldCharsets:
		for _, column := range t.withCharset(mariaDB) {
			column.binary = c.packed() == binaryCollation
		}
	case fieldDefaultCharset:
		usual, others := c.packed(), map[int]int{}
		for c.more() {
			at := c.packed()
			others[at] = c.packed()
		}
		for i, column := range t.withCharset(mariaDB) {
			collation, differs := others[i]
			column.binary = collation == binaryCollation || !differs && usual == binaryCollation
		}
	case fieldNames:
		for i := range t.Columns {
			t.Columns[i].Name, t.named = string(c.text()), true
		}
	case fieldSetLabels:
		c.labels(t.having(typeSet))
	case fieldEnumLabels:
		c.labels(t.having(typeEnum))
	case fieldKey, fieldKeyPrefixes:
		for c.more() {
			if at := c.packed(); at >= 0 && at < len(t.Columns) {
				t.Columns[at].Primary = true
			}
			if field == fieldKeyPrefixes {
				c.packed()
			}
		}
	}
}

func (c *cursor) labels(columns []*Column) {
	for _, column := range columns {
		for n := c.packed(); n > 0 && c.err == nil; n-- {
			column.labels = append(column.labels, string(c.text()))
		}
	}
}

func (t *Table) withCharset(mariaDB bool) []*Column {
	if mariaDB {
		return t.having(typeString, typeVarString, typeVarchar, typeBlob, typeGeometry)
	}
	return t.having(typeString, typeVarString, typeVarchar, typeBlob, typeVector)
}

func (t *Table) having(kinds ...byte) (columns []*Column) {
	for i := range t.Columns {
		if slices.Contains(kinds, t.Columns[i].kind) {
			columns = append(columns, &t.Columns[i])
		}
	}
	return columns
}
