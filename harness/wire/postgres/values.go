package pgwire

import (
	"fmt"

	"github.com/jackc/pgx/v5/pgproto3"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/idemstorm/idemstorm/harness/wire"
)

// mostDescribed bounds the statements whose types a connection remembers.
const mostDescribed = 1024

// valueReader fills in Outcome.Row and Outcome.Bound. It remembers the types of a connection's statements, because
// drivers ask for them only once. It belongs to the goroutine that reads the database.
type valueReader struct {
	types   *pgtype.Map
	columns map[string][]column // by statement; "" is the simple query that is being answered
	params  map[string][]uint32
}

type column struct {
	name   string
	oid    uint32
	format int16
}

func newValueReader() *valueReader {
	return &valueReader{types: pgtype.NewMap(), columns: map[string][]column{}, params: map[string][]uint32{}}
}

// read takes a message before the exchange does. body is nil if the message has not arrived in one piece.
func (r *valueReader) read(e *exchange, kind byte, body []byte) {
	var answered op
	if e.next < len(e.ops) {
		answered = e.ops[e.next]
	}
	sql := answered.statement.SQL
	switch kind {
	case 't':
		var m pgproto3.ParameterDescription
		if m.Decode(body) == nil {
			remember(r.params, sql, m.ParameterOIDs)
		}
	case 'T':
		var m pgproto3.RowDescription
		var columns []column
		if m.Decode(body) == nil {
			for _, f := range m.Fields {
				columns = append(columns, column{string(f.Name), f.DataTypeOID, f.Format})
			}
		}
		remember(r.columns, sql, columns)
	case 'D':
		if e.rows++; e.rows == 1 {
			e.outcome.Row = r.row(body, answered)
		}
	case 'C':
		if len(e.step.Executes) == 1 && answered.kind == 'E' {
			e.outcome.Bound = r.bound(answered.statement)
		}
	}
}

func remember[T any](known map[string]T, sql string, description T) {
	if len(known) >= mostDescribed {
		clear(known)
	}
	known[sql] = description
}

func (r *valueReader) row(body []byte, answered op) (row []wire.Value) {
	var m pgproto3.DataRow
	columns := r.columns[answered.statement.SQL]
	if m.Decode(body) != nil || len(m.Values) != len(columns) {
		return nil
	}
	for i, c := range columns {
		if answered.kind == 'E' {
			c.format = formatAt(answered.formats, i)
		}
		if text, known := r.text(c.oid, c.format, m.Values[i]); known {
			row = append(row, wire.Value{Column: c.name, Text: text})
		}
	}
	return row
}

// formatAt reads the format codes of a Bind: none means text, and one applies to all columns.
func formatAt(codes []int16, i int) int16 {
	if len(codes) == 0 {
		return pgproto3.TextFormat
	}
	return codes[min(i, len(codes)-1)]
}

func (r *valueReader) bound(s Statement) []string {
	texts, oids := make([]string, len(s.Params)), r.params[s.SQL]
	for i, p := range s.Params {
		switch {
		case !p.Binary:
			texts[i], _ = r.text(pgtype.TextOID, pgproto3.TextFormat, p.Value)
		case i < len(oids):
			texts[i], _ = r.text(oids[i], pgproto3.BinaryFormat, p.Value)
		}
	}
	return texts
}

// text decodes any value in the text format, and binary booleans, numbers and texts.
func (r *valueReader) text(oid uint32, format int16, value []byte) (text string, known bool) {
	if value == nil {
		return "NULL", true
	}
	switch oid {
	case pgtype.BoolOID, pgtype.Int2OID, pgtype.Int4OID, pgtype.Int8OID, pgtype.Float4OID, pgtype.Float8OID,
		pgtype.NumericOID, pgtype.TextOID, pgtype.VarcharOID:
		if format == pgproto3.BinaryFormat || oid == pgtype.BoolOID {
			t, _ := r.types.TypeForOID(oid) // they are built in
			decoded, err := t.Codec.DecodeDatabaseSQLValue(r.types, oid, format, value)
			return fmt.Sprint(decoded), err == nil
		}
	}
	if format != pgproto3.TextFormat {
		return "", false
	}
	return string(value), true
}
