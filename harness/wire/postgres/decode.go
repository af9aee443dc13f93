package pgwire

import (
	"bytes"

	"github.com/jackc/pgx/v5/pgproto3"
)

// op is a message of the extended protocol that the database will answer. The decoder
// assumes that it succeeds; undo takes that back.
type op struct {
	kind byte
	undo func()

	statement Statement // that is described or executed
	formats   []int16   // of the rows of an Execute
}

// stepData is what a step's bytes say.
type stepData struct {
	kind     Kind
	prepares []Statement
	executes []Statement
	ops      []op
}

// decoder keeps a connection's prepared statements and portals. It skips what it
// cannot read: the database will refuse it.
type decoder struct {
	keepParams bool
	prepared   map[string]Statement
	portals    map[string]Statement // they end with their transaction
	formats    map[string][]int16   // of their rows, with keepParams
}

func newDecoder(keepParams bool) *decoder {
	return &decoder{
		keepParams: keepParams, prepared: map[string]Statement{}, portals: map[string]Statement{}, formats: map[string][]int16{},
	}
}

// decode reads a step of the itemReader, which holds whole messages.
func (d *decoder) decode(step []byte) *stepData {
	out := &stepData{kind: Extended}
	for len(step) >= headerLen {
		length, ok := bodyLen(step)
		if !ok || length > int64(len(step)-headerLen) {
			break
		}
		d.message(out, step[0], step[headerLen:headerLen+length])
		step = step[headerLen+length:]
	}
	if out.kind == Extended && len(out.ops) == 0 {
		out.kind = Sync
	}
	return out
}

func (d *decoder) message(out *stepData, kind byte, body []byte) {
	var undo func()
	answered := op{kind: kind}
	switch kind {
	case 'Q':
		out.kind = Query
		text, _, _ := bytes.Cut(body, []byte{0})
		out.executes = append(out.executes, Statement{SQL: string(text)})
		// A simple query drops the unnamed statement and the unnamed portal.
		delete(d.prepared, "")
		delete(d.portals, "")
		return
	case 'F':
		out.kind = Call
		out.executes = append(out.executes, Statement{SQL: "FUNCTION CALL"})
		return
	case 'H':
		out.kind = Flushed
		return
	case 'P':
		var m pgproto3.Parse
		if m.Decode(body) == nil {
			statement := Statement{Name: m.Name, SQL: m.Query}
			out.prepares = append(out.prepares, statement)
			undo = restore(d.prepared, m.Name)
			d.prepared[m.Name] = statement
		}
	case 'B':
		var m pgproto3.Bind
		if m.Decode(body) == nil {
			statement := d.prepared[m.PreparedStatement]
			statement.Name, statement.Portal = m.PreparedStatement, m.DestinationPortal
			if d.keepParams {
				statement.Params = params(&m)
				d.formats[m.DestinationPortal] = m.ResultFormatCodes
			}
			undo = restore(d.portals, m.DestinationPortal)
			d.portals[m.DestinationPortal] = statement
		}
	case 'C':
		var m pgproto3.Close
		if m.Decode(body) == nil {
			closed := d.portals
			if m.ObjectType == 'S' {
				closed = d.prepared
			}
			undo = restore(closed, m.Name)
			delete(closed, m.Name)
		}
	case 'E':
		var m pgproto3.Execute
		if m.Decode(body) == nil {
			statement := d.portals[m.Portal]
			statement.Portal = m.Portal
			out.executes = append(out.executes, statement)
			answered.statement, answered.formats = statement, d.formats[m.Portal]
		}
	case 'D':
		var m pgproto3.Describe
		if d.keepParams && m.Decode(body) == nil {
			if answered.statement = d.portals[m.Name]; m.ObjectType == 'S' {
				answered.statement = d.prepared[m.Name]
			}
		}
	default:
		return
	}
	answered.undo = undo
	out.ops = append(out.ops, answered)
}

// params copies the values, which share their memory with the step. One format code
// applies to all parameters; without any, all are text.
func params(m *pgproto3.Bind) []Param {
	out := make([]Param, len(m.Parameters))
	for i, value := range m.Parameters {
		out[i].Value = bytes.Clone(value)
		switch codes := m.ParameterFormatCodes; {
		case len(codes) == 1:
			out[i].Binary = codes[0] == pgproto3.BinaryFormat
		case i < len(codes):
			out[i].Binary = codes[i] == pgproto3.BinaryFormat
		}
	}
	return out
}

// restore returns a function that gives name the statement that it has now.
func restore(m map[string]Statement, name string) func() {
	before, had := m[name]
	return func() {
		delete(m, name)
		if had {
			m[name] = before
		}
	}
}
