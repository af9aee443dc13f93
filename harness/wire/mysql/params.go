package mysqlwire

import (
	"encoding/binary"
	"math"
	"strconv"
)

// binder is a Controller that learns the values of a prepared statement before it decides. nil stands for NULL.
type binder interface {
	Bind(step *Step, params func() []*string)
}

// prepared is a statement that the server has prepared.
type prepared struct {
	sql    string
	params int
	types  []byte // two bytes for each parameter; a client need send them only once
}

// execute notes the types in the command that executes the statement. It returns a function that reads the values.
func (s *prepared) execute(command []byte) func() []*string {
	const head = 10 // the command, the statement, flags, and a count
	hasTypesAt := head + (s.params+7)/8
	if s.params == 0 || len(command) <= hasTypesAt {
		return func() []*string { return nil }
	}
	nulls, values := command[head:hasTypesAt], command[hasTypesAt+1:]
	if command[hasTypesAt] == 1 && len(values) >= 2*s.params {
		s.types, values = append([]byte(nil), values[:2*s.params]...), values[2*s.params:]
	}
	types := s.types
	return func() []*string { return readParams(types, nulls, values) }
}

// readParams ends at the first value that it cannot read. A time counts as NULL.
func readParams(types, nulls, p []byte) (params []*string) {
	const unsignedFlag = 0x80
	for i := range len(types) / 2 {
		kind := types[2*i]
		var text *string
		size := integerSizes[kind] + floatSizes[kind]
		switch value, rest, whole := prefixed(p); {
		case nulls[i/8]&(1<<(i%8)) != 0:
		case size > len(p), size == 0 && !whole:
			return params
		case integerSizes[kind] > 0:
			text, p = new(integer(p[:size], types[2*i+1]&unsignedFlag != 0)), p[size:]
		case size == 4:
			text, p = new(strconv.FormatFloat(float64(math.Float32frombits(binary.LittleEndian.Uint32(p))), 'f', -1, 32)), p[size:]
		case size == 8: // Node's driver sends each number so
			text, p = new(strconv.FormatFloat(math.Float64frombits(binary.LittleEndian.Uint64(p)), 'f', -1, 64)), p[size:]
		case isTime[kind]:
			p = rest
		default:
			text, p = new(string(value)), rest
		}
		params = append(params, text)
	}
	return params
}
