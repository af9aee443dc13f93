package effect

import (
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
)

// Place is a column of a table, or a path into it. Without a column it is the rows of the table.
type Place struct {
	Table  string `json:"table"`
	Column string `json:"column,omitempty"`
}

// String is how a target file names the place.
func (p Place) String() string { return strings.TrimSuffix(p.Table+"."+p.Column, ".") }

// In reports whether a declaration names the place, or one that contains it.
func (p Place) In(declared []string) bool { return p.namedBy(declared) > 0 }

// namedBy is the length of the longest declaration that names the place or its pattern; 0 if none does.
func (p Place) namedBy(declared []string) (longest int) {
	for i, entry := range declared {
		one := declared[i : i+1]
		if evidence.Declares(one, p.String()) || strings.Contains(entry, "*") && evidence.Declares(one, p.pattern()) {
			longest = max(longest, len(entry))
		}
	}
	return longest
}

// Declaration is the place as an element of a list in YAML.
func (p Place) Declaration() string {
	if name := p.String(); strings.ContainsAny(name, ":,[]{}#&*!|>'\"%@`") {
		return strconv.Quote(name)
	}
	return p.String()
}

// One of these and the name of a queue or topic make the table of a message at a broker.
const (
	MessagesTo    = "messages to "
	DeadLettersIn = "dead letters in "
)

// Destination is the queue or topic whose messages are at this place; "" for any other place.
func (p Place) Destination() string {
	if queue, is := strings.CutPrefix(p.Table, MessagesTo); is {
		return queue
	}
	return ""
}

// Place is how a target file names the records.
func (s Session) Place() Place {
	if s.Keys {
		return Place{Table: s.Table + "." + s.Prefix + "**"}
	}
	return Place{Table: s.Table}
}
