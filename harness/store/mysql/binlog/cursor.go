package binlog

import (
	"errors"
	"slices"
)

var errShort = errors.New("an event is shorter than its content")

// cursor reads the fields of an event. After its first error it gives zeros, so callers check err once, at the end.
type cursor struct {
	rest []byte
	err  error
}

func (c *cursor) fail(err error) {
	if c.rest = nil; c.err == nil {
		c.err = err
	}
}

func (c *cursor) more() bool { return len(c.rest) > 0 }

func (c *cursor) take(n int) []byte {
	if n < 0 || n > len(c.rest) {
		c.fail(errShort)
		return nil
	}
	taken := c.rest[:n:n]
	c.rest = c.rest[n:]
	return taken
}

// little reads a number of n bytes, the lowest first.
func (c *cursor) little(n int) (v uint64) {
	for _, b := range slices.Backward(c.take(n)) {
		v = v<<8 | uint64(b)
	}
	return v
}

// big reads a number of n bytes, the highest first.
func (c *cursor) big(n int) (v uint64) {
	for _, b := range c.take(n) {
		v = v<<8 | uint64(b)
	}
	return v
}

// signed is little for a number in two's complement.
func (c *cursor) signed(n int) int64 {
	unused := 64 - 8*n
	return int64(c.little(n)<<unused) >> unused
}

func (c *cursor) count(n int) int { return int(c.little(n)) }

// packed reads a length-encoded integer.
func (c *cursor) packed() int {
	switch first := c.count(1); first {
	case 0xfc:
		return c.count(2)
	case 0xfd:
		return c.count(3)
	case 0xfe:
		return c.count(8)
	default:
		return first
	}
}

// sized reads bytes that follow their length, which has n bytes.
func (c *cursor) sized(n int) []byte { return c.take(c.count(n)) }

// text reads bytes that follow their packed length.
func (c *cursor) text() []byte { return c.take(c.packed()) }

// bitmap has one bit for each column, the lowest first.
type bitmap []byte

func (c *cursor) bitmap(bits int) bitmap { return c.take((bits + 7) / 8) }

func (b bitmap) has(i int) bool { return i/8 < len(b) && b[i/8]>>(i%8)&1 == 1 }
