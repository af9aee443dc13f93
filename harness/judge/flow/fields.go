package flow

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// Each provider spells its events in its own way. This file compares two requests: the values that they share name
// their object, and the word in which they differ is their type.

// Fields are the values of a request by their names, such as data.order.
type Fields map[string]Field

// Field is one value of a request.
type Field struct {
	Value  string
	IsWord bool // it may choose what the service does, as PENDING does. An id, a text or a password does not
}

// sharedWith lists the values that two requests have in the same fields, in order.
func (f Fields) sharedWith(other Fields) (values []string) {
	for name, field := range f {
		if other[name].Value == field.Value {
			values = append(values, field.Value)
		}
	}
	return slices.Sorted(slices.Values(values))
}

// TypeField names the outermost field in which two requests have different words, such as eventCode. It is "" if there
// is none, or if the requests share no value and so are about different things.
func TypeField(a, b Fields) string {
	differing := slices.DeleteFunc(slices.Collect(maps.Keys(a)), func(name string) bool {
		return !a[name].IsWord || !b[name].IsWord || a[name] == b[name]
	})
	if len(differing) == 0 || len(a.sharedWith(b)) == 0 {
		return ""
	}
	return slices.MinFunc(differing, func(x, y string) int {
		return cmp.Or(strings.Count(x, ".")-strings.Count(y, "."), strings.Compare(x, y))
	})
}

// typesOf is such as "PENDING and PAID". It is "" unless the steps are events of one route that have two types.
func typesOf(first, second Step) string {
	switch {
	case first.Route != second.Route:
		return ""
	case first.Type != second.Type && first.Type != "" && second.Type != "":
		return first.Type + " and " + second.Type
	}
	name := TypeField(first.Fields, second.Fields)
	if name == "" {
		return ""
	}
	return first.Fields[name].Value + " and " + second.Fields[name].Value
}

// valuesOf lists the values of a request that a row had before an update, and has kept.
func (s Step) valuesOf(c effect.Change) (values []string) {
	before, after := delta.Flatten(c.Old), delta.Flatten(c.New)
	sent := s.values()
	for at, value := range before {
		if !at.Length && after[at] == value && sent[value] {
			values = append(values, value)
		}
	}
	return values
}

// values are those of the fields, and the words with a digit in the path or in a body of any other form.
func (s Step) values() map[string]bool {
	sent := map[string]bool{}
	for _, code := range word.FindAllString(s.Request, -1) {
		sent[code] = hasDigit(code)
	}
	for _, field := range s.Fields {
		sent[field.Value] = true
	}
	return sent
}

// sharesAny reports whether a step has sent one of some values of a row. If it has created that row, it may also have
// made up the value, as it does with the number of a new order.
func (s Step) sharesAny(values []string, row effect.Change) bool {
	creates := func(c effect.Change) bool { return c.Old == nil && c.Table == row.Table && c.Row == row.Row }
	sent := s.values()
	return slices.ContainsFunc(values, func(value string) bool { return sent[value] }) || len(values) > 0 && slices.ContainsFunc(s.Changes, creates)
}

// UpdateOneRow reports whether two steps update the same row, and both have a value of that row.
func UpdateOneRow(a, b Step) bool {
	return slices.ContainsFunc(b.Changes, func(c effect.Change) bool {
		same := func(other effect.Change) bool {
			return other.Old != nil && other.Table == c.Table && other.Row == c.Row
		}
		return c.Old != nil && slices.ContainsFunc(a.Changes, same) && a.sharesAny(b.valuesOf(c), c)
	})
}
