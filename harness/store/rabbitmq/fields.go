package rabbitmq

import (
	"encoding/binary"
	"fmt"
	"math"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/idemstorm/idemstorm/harness/store"
)

// fields reads the arguments of a method. Past their end it returns zero values: the broker refuses such a method.
type fields struct{ rest []byte }

func (c *command) fields() *fields { return &fields{c.args} }

func (f *fields) take(n uint64) (taken []byte) {
	n = min(n, uint64(len(f.rest)))
	taken, f.rest = f.rest[:n], f.rest[n:]
	return taken
}

// number reads an unsigned number of so many bytes.
func (f *fields) number(size uint64) (n uint64) {
	for _, b := range f.take(size) {
		n = n<<8 | uint64(b)
	}
	return n
}

// skip leaves out so many bytes, such as the two that many methods begin with.
func (f *fields) skip(n uint64) *fields {
	f.take(n)
	return f
}

func (f *fields) short() string { return string(f.take(f.number(1))) }
func (f *fields) long() []byte  { return f.take(f.number(4)) }
func (f *fields) bits() bits    { return bits(f.number(1)) }

// bits are flags that follow each other. The first one has the number 0.
type bits byte

func (b bits) has(n int) bool { return b&(1<<n) != 0 }

// deepestTable bounds how far tables and arrays are read within each other.
const deepestTable = 16

func (f *fields) table() map[string]any { return readTable(f.long(), 0) }

func readTable(data []byte, depth int) map[string]any {
	table := map[string]any{}
	for f := (&fields{data}); len(f.rest) > 0 && depth < deepestTable; {
		name := f.short()
		table[name] = f.value(depth)
	}
	return table
}

// value reads a value of a table, with the letters that RabbitMQ uses for types. Whole numbers become int64.
func (f *fields) value(depth int) any {
	switch f.number(1) {
	case 't':
		return f.number(1) != 0
	case 'b':
		return int64(int8(f.number(1)))
	case 'B':
		return int64(f.number(1))
	case 's':
		return int64(int16(f.number(2)))
	case 'u':
		return int64(f.number(2))
	case 'I':
		return int64(int32(f.number(4)))
	case 'i':
		return int64(f.number(4))
	case 'l', 'T':
		return int64(f.number(8))
	case 'f':
		return float64(math.Float32frombits(uint32(f.number(4))))
	case 'd':
		return math.Float64frombits(f.number(8))
	case 'D':
		scale := math.Pow10(int(f.number(1)))
		return float64(int32(f.number(4))) / scale
	case 'S', 'x':
		return string(f.long())
	case 'F':
		return amqp.Table(readTable(f.long(), depth+1))
	case 'A':
		var list []any
		for items := (&fields{f.long()}); len(items.rest) > 0 && depth < deepestTable; {
			list = append(list, items.value(depth+1))
		}
		return list
	}
	return nil
}

// publishing returns the content of a command.
func (c *command) publishing() amqp.Publishing {
	p, f := amqp.Publishing{Body: c.body}, &fields{c.properties}
	present := f.number(2)
	for _, property := range []any{
		&p.ContentType, &p.ContentEncoding, &p.Headers, &p.DeliveryMode, &p.Priority, &p.CorrelationId, &p.ReplyTo,
		&p.Expiration, &p.MessageId, &p.Timestamp, &p.Type, new(string), &p.AppId, // the user must be that of the connection
	} {
		if present <<= 1; present&(1<<16) == 0 {
			continue
		}
		switch to := property.(type) {
		case *amqp.Table:
			*to = f.table()
		case *uint8:
			*to = uint8(f.number(1))
		case *time.Time:
			*to = time.Unix(int64(f.number(8)), 0)
		case *string:
			*to = f.short()
		}
	}
	return p
}

// message returns the content of a command in the form of all brokers.
func (c *command) message() store.Message {
	p := c.publishing()
	m := store.Message{ID: p.MessageId, Body: p.Body}
	if p.Headers != nil {
		m.Headers = map[string]string{}
	}
	for name, value := range p.Headers {
		m.Headers[name] = fmt.Sprint(value)
	}
	return m
}

func appendShort(to []byte, text string) []byte { return append(append(to, byte(len(text))), text...) }

func appendLong(to, data []byte) []byte {
	return append(binary.BigEndian.AppendUint32(to, uint32(len(data))), data...)
}
