package binlog

import (
	"cmp"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"
)

// value reads a value that is not NULL.
func (c *cursor) value(of Column) any {
	switch of.kind {
	case typeTiny, typeShort, typeInt24, typeLong, typeLongLong:
		if of.unsigned {
			return c.little(of.size)
		}
		return c.signed(of.size)
	case typeBit:
		return c.big(of.size)
	case typeFloat:
		return math.Float32frombits(uint32(c.little(4)))
	case typeDouble:
		return math.Float64frombits(c.little(8))
	case typeDecimal:
		return json.Number(c.decimal(of.size, of.scale))
	case typeEnum, typeSet:
		return of.chosen(c.little(of.size))
	case typeJSON:
		return c.document(c.sized(of.size))
	case typeGeometry:
		const srid = 4
		shape := c.sized(of.size)
		return hex.EncodeToString(shape[min(srid, len(shape)):])
	case typeVector:
		return hex.EncodeToString(c.sized(of.size))
	case typeBlob:
		return of.stringOf(c.sized(of.size))
	case typeVarchar, typeVarString, typeString:
		if of.size > math.MaxUint8 {
			return of.stringOf(c.sized(2))
		}
		return of.stringOf(c.sized(1))
	case typeNull:
		return nil
	}
	return c.temporal(of)
}

func (c Column) stringOf(b []byte) any {
	if !c.binary {
		return Text(b)
	}
	if c.kind == typeString { // the log omits zeros at the end
		b = append(b, make([]byte, max(0, c.size-len(b)))...)
	}
	return Bytes(b)
}

func (c Column) chosen(n uint64) (chosen Labels) {
	for i, label := range c.labels {
		if c.kind == typeEnum && n == uint64(i+1) || c.kind == typeSet && n>>i&1 == 1 {
			chosen = append(chosen, label)
		}
	}
	return chosen
}

// decimal reads groups of nine digits, with shorter groups at both ends. A negative number has all bits inverted.
func (c *cursor) decimal(digits, scale int) string {
	const group = 9
	bytesOf := [group + 1]int{0, 1, 1, 2, 2, 3, 3, 4, 4, 4}
	whole := max(0, digits-scale)
	groups := slices.Concat([]int{whole % group}, slices.Repeat([]int{group}, whole/group+scale/group), []int{scale % group})
	negative := c.more() && c.rest[0]&0x80 == 0
	var text []byte
	for _, n := range slices.DeleteFunc(groups, func(n int) bool { return n == 0 }) {
		bits := 8 * bytesOf[n]
		v := c.big(bytesOf[n])
		if text == nil {
			v ^= 1 << (bits - 1) // the sign
		}
		if negative {
			v ^= 1<<bits - 1
		}
		text = fmt.Appendf(text, "%0*d", n, v)
	}
	number := cmp.Or(strings.TrimLeft(string(text[:whole]), "0"), "0")
	if scale > 0 {
		number += "." + string(text[whole:])
	}
	if negative {
		return "-" + number
	}
	return number
}

const microDigits = 6

func (c *cursor) temporal(of Column) any {
	fraction := (of.scale + 1) / 2 // bytes, each with two digits
	unit := int64(math.Pow10(microDigits - 2*fraction))
	switch of.kind {
	case typeYear:
		if year := c.little(1); year > 0 {
			return 1900 + year
		}
		return uint64(0)
	case typeDate:
		v := c.little(3)
		return fmt.Sprintf("%04d-%02d-%02d", v>>9, v>>5&15, v&31)
	case typeTimestamp2:
		return time.Unix(int64(c.big(4)), int64(c.big(fraction))*unit*1000).UTC()
	case typeDatetime2:
		v := int64(c.big(5)) - 1<<39
		return packedDate(v) + "T" + packedClock(v&dayMask, int64(c.big(fraction))*unit, of.scale)
	case typeTime2: // one signed number with the fraction
		bits := 8 * fraction
		sign, v := signOf(int64(c.big(3+fraction)) - 1<<(23+bits))
		return sign + packedClock(v>>bits, v&(1<<bits-1)*unit, of.scale)
	case typeTimestamp:
		return time.Unix(int64(c.little(4)), 0).UTC()
	case typeDatetime: // the digits YYYYMMDDhhmmss
		v := int64(c.little(8))
		return fmt.Sprintf("%04d-%02d-%02dT%s", v/1e10, v/1e8%100, v/1e6%100, decimalClock(v%1e6))
	case typeTime:
		sign, v := signOf(c.signed(3))
		return sign + decimalClock(v)
	}
	c.fail(fmt.Errorf("a column has the unknown type %d", of.kind))
	return nil
}

// A packed time has 17 bits for the time of day, 5 for the day, and the months since year 0 above them.
const dayMask = 1<<17 - 1

func packedDate(v int64) string {
	return fmt.Sprintf("%04d-%02d-%02d", v>>22/13, v>>22%13, v>>17&31)
}

func packedClock(v, micros int64, digits int) string {
	clock := fmt.Sprintf("%02d:%02d:%02d", v>>12, v>>6&63, v&63)
	if digits > 0 {
		clock += fmt.Sprintf(".%06d", micros)[:1+digits]
	}
	return clock
}

func decimalClock(v int64) string { return fmt.Sprintf("%02d:%02d:%02d", v/1e4, v/100%100, v%100) }

func signOf(v int64) (sign string, magnitude int64) {
	if v < 0 {
		return "-", -v
	}
	return "", v
}
