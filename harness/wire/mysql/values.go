package mysqlwire

import (
	"encoding/binary"
	"strconv"

	"github.com/idemstorm/idemstorm/harness/wire"
)

// column is what a definition says about the values of a column.
type column struct {
	name     string
	kind     byte
	unsigned bool
}

// prefixed cuts a string that begins with its length from the front of p.
func prefixed(p []byte) (value, rest []byte, whole bool) {
	size, n := length(p)
	if n == 0 || size > uint64(len(p)-n) {
		return nil, nil, false
	}
	return p[n : n+int(size)], p[n+int(size):], true
}

// readColumn reads a definition. Its name is the fifth string, and its last 12 bytes have the type and the flags.
func readColumn(p []byte) (c column) {
	const fixed, unsignedFlag = 12, 0x20
	if len(p) < fixed {
		return c
	}
	end := p[len(p)-fixed:]
	c.kind, c.unsigned = end[6], end[7]&unsignedFlag != 0
	var name []byte
	for range 5 {
		name, p, _ = prefixed(p)
	}
	c.name = string(name)
	return c
}

// textRow reads a row of the answer to a query.
func textRow(columns []column, p []byte) (row []wire.Value) {
	const null = 0xfb
	for _, c := range columns {
		value, rest, whole := prefixed(p)
		switch {
		case len(p) > 0 && p[0] == null:
			value, rest = []byte("NULL"), p[1:]
		case !whole:
			return row
		}
		row, p = append(row, wire.Value{Column: c.name, Text: string(value)}), rest
	}
	return row
}

// The types of the binary protocol that do not begin with their length, and those of dates and times, which do.
var (
	integerSizes = map[byte]int{1: 1, 2: 2, 13: 2, 3: 4, 9: 4, 8: 8}
	floatSizes   = map[byte]int{4: 4, 5: 8}
	isTime       = map[byte]bool{7: true, 10: true, 11: true, 12: true}
)

// binaryRow reads a row of the answer to a prepared statement. It leaves out floats and times.
func binaryRow(columns []column, p []byte) (row []wire.Value) {
	const skippedBits = 2
	head := 1 + (len(columns)+skippedBits+7)/8
	if len(p) < head {
		return nil
	}
	nulls, p := p[1:head], p[head:]
	for i, c := range columns {
		size, bit := integerSizes[c.kind]+floatSizes[c.kind], i+skippedBits
		switch value, rest, whole := prefixed(p); {
		case nulls[bit/8]&(1<<(bit%8)) != 0:
			row = append(row, wire.Value{Column: c.name, Text: "NULL"})
		case size > len(p), size == 0 && !whole:
			return row
		case integerSizes[c.kind] > 0:
			row, p = append(row, wire.Value{Column: c.name, Text: integer(p[:size], c.unsigned)}), p[size:]
		case size > 0:
			p = p[size:]
		case isTime[c.kind]:
			p = rest
		default:
			row, p = append(row, wire.Value{Column: c.name, Text: string(value)}), rest
		}
	}
	return row
}

func integer(p []byte, unsigned bool) string {
	var whole [8]byte
	copy(whole[:], p)
	n, unused := binary.LittleEndian.Uint64(whole[:]), 64-8*len(p)
	if unsigned {
		return strconv.FormatUint(n, 10)
	}
	return strconv.FormatInt(int64(n<<unused)>>unused, 10)
}

// keepRow decodes the first row of a step.
func (a *answer) keepRow(p []byte) {
	switch {
	case a.outcome.Rows > 0:
	case a.command == comQuery:
		a.outcome.row = new(textRow(a.described, p))
	default:
		a.outcome.row = new(binaryRow(a.described, p))
	}
}
