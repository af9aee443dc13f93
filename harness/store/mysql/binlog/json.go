package binlog

import (
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
)

// The types of values in MySQL's binary form of JSON.
const (
	jsonSmallObject = iota
	jsonLargeObject
	jsonSmallArray
	jsonLargeArray
	jsonLiteral
	jsonInt16
	jsonUint16
	jsonInt32
	jsonUint32
	jsonInt64
	jsonUint64
	jsonDouble
	jsonString
	jsonOpaque = 15 // a value of an SQL type
)

var errJSON = errors.New("a JSON value is damaged")

// jsonWriter writes a binary document as the text that a query shows.
type jsonWriter struct {
	text []byte
	left int // values that may still come: in a damaged document, offsets may lead to the same one again
	err  error
}

// document converts the binary form of a JSON column.
func (c *cursor) document(stored []byte) json.RawMessage {
	if len(stored) == 0 {
		return json.RawMessage("null")
	}
	w := jsonWriter{left: len(stored)}
	if w.value(int(stored[0]), stored[1:]); w.err != nil {
		c.fail(w.err)
	}
	return w.text
}

func (w *jsonWriter) value(kind int, stored []byte) {
	c := &cursor{rest: stored}
	if w.left--; w.left < 0 {
		kind = -1
	}
	switch kind {
	case jsonSmallObject, jsonSmallArray:
		w.container(c, 2, kind == jsonSmallObject)
	case jsonLargeObject, jsonLargeArray:
		w.container(c, 4, kind == jsonLargeObject)
	case jsonLiteral:
		w.text = append(w.text, [...]string{"null", "true", "false"}[c.count(1)%3]...)
	case jsonInt16, jsonInt32, jsonInt64:
		w.text = strconv.AppendInt(w.text, c.signed(integerSize(kind)), 10)
	case jsonUint16, jsonUint32, jsonUint64:
		w.text = strconv.AppendUint(w.text, c.little(integerSize(kind)), 10)
	case jsonDouble:
		w.text = append(w.text, double(math.Float64frombits(c.little(8)))...)
	case jsonString:
		w.quote(string(c.varying()))
	case jsonOpaque:
		w.opaque(c)
	default:
		c.fail(errJSON)
	}
	if c.err != nil {
		w.err = errJSON
	}
}

func integerSize(kind int) int { return 2 << ((kind - jsonInt16) / 2) }

// container writes an object or an array. Its counts and offsets have so many bytes, and values that fit there stand
// in the place of their offset.
func (w *jsonWriter) container(c *cursor, width int, object bool) {
	whole := c.rest
	at := func(offset int) *cursor { return &cursor{rest: whole[min(offset, len(whole)):]} }
	count, brackets := c.count(width), "[]"
	c.take(width) // its size
	keys := &cursor{}
	if object {
		keys.rest, brackets = c.take(count*(width+2)), "{}"
	}
	w.text = append(w.text, brackets[0])
	for i := 0; i < count && c.err == nil && w.err == nil; i++ {
		if i > 0 {
			w.text = append(w.text, ',')
		}
		if object {
			w.quote(string(at(keys.count(width)).take(keys.count(2))))
			w.text = append(w.text, ':')
		}
		kind := c.count(1)
		if kind == jsonLiteral || kind >= jsonInt16 && kind <= jsonUint32 && integerSize(kind) <= width {
			w.value(kind, c.take(width))
		} else {
			w.value(kind, at(c.count(width)).rest)
		}
	}
	w.text = append(w.text, brackets[1])
}

func (w *jsonWriter) opaque(c *cursor) {
	kind := c.count(1)
	c.rest = c.varying()
	const microBits = 24
	switch kind {
	case typeDecimal:
		w.text = append(w.text, c.decimal(c.count(1), c.count(1))...)
	case typeTime:
		sign, v := signOf(c.signed(8))
		w.quote(sign + packedClock(v>>microBits, v&(1<<microBits-1), microDigits))
	case typeDate:
		w.quote(packedDate(c.signed(8) >> microBits))
	case typeDatetime, typeTimestamp:
		v := c.signed(8)
		w.quote(packedDate(v>>microBits) + " " + packedClock(v>>microBits&dayMask, v&(1<<microBits-1), microDigits))
	default:
		w.quote(fmt.Sprintf("base64:type%d:%s", kind, base64.StdEncoding.EncodeToString(c.rest)))
	}
}

func (w *jsonWriter) quote(s string) {
	quoted, _ := json.Marshal(s) // every string can be encoded
	w.text = append(w.text, quoted...)
}

// varying reads bytes that follow their length, which has seven bits in each byte.
func (c *cursor) varying() []byte {
	size, n := binary.Uvarint(c.rest)
	if c.take(n); n == 0 {
		c.fail(errShort)
	}
	return c.take(int(size))
}

// double spells a number so that it does not look like an integer.
func double(f float64) string {
	if size := math.Abs(f); size != 0 && (size < 1e-15 || size >= 1e15) {
		return strings.Replace(strconv.FormatFloat(f, 'e', -1, 64), "e+", "e", 1)
	}
	text := strconv.FormatFloat(f, 'f', -1, 64)
	if !strings.Contains(text, ".") {
		text += ".0"
	}
	return text
}
