package serial

import (
	"encoding/json"
	"maps"
	"regexp"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// Null is the value of a column that is NULL, and of a member that is null.
const Null = "null"

// Values are the scalar values of a JSON document by their paths, such as items.0.price. Texts that are JSON documents themselves are read too.
// Anything else is one value with an empty path. names replaces values that are new in each run, such as idempotency keys; it may be nil.
func Values(document []byte, names *strings.Replacer) map[string]string {
	if !json.Valid(document) {
		return map[string]string{"": stableText(string(document), names)}
	}
	out := map[string]string{}
	for path, value := range delta.Read(document).Leaves {
		switch {
		case value.IsNull():
			out[path] = Null
		case value.IsText():
			out[path] = stableText(value.String(), names)
		default:
			out[path] = value.String()
		}
	}
	return out
}

// stableText replaces the parts of a text that are new in each run: "paid at 2027-01-02 13:00" gives "paid at (time)".
func stableText(text string, names *strings.Replacer) string {
	if names != nil {
		text = names.Replace(text)
	}
	if delta.IsTime(text) {
		return text
	}
	return delta.MaskTimes(text)
}

// Lasting is Values without times, which two documents may share by chance.
func Lasting(document []byte) map[string]string {
	values := Values(document, nil)
	maps.DeleteFunc(values, func(_, value string) bool { return kindOf(value) == instant })
	return values
}

// kind says how a value that differs between two runs of one order is compared.
type kind int

const (
	identity kind = iota // by structure: it is long enough that two of them are not equal by chance
	instant              // not at all
	small                // not at all, and the result says so
)

var (
	timeOfDay = regexp.MustCompile(`^\d\d:\d\d(:\d\d(\.\d+)?)?([+-]\d\d)?$`)
	number    = regexp.MustCompile(`^-?\d+(\.\d+)?([eE][+-]?\d+)?$`)
)

// shortest is the number of characters from which on a value identifies something. For the numbers of sequences, see Drawn.
const shortest = 6

func kindOf(value string) kind {
	_, notWhole := strconv.ParseInt(value, 10, 64)
	switch {
	case delta.IsTime(value), timeOfDay.MatchString(value):
		return instant
	case len(value) < shortest, notWhole != nil && number.MatchString(value): // a fraction, such as a duration
		return small
	}
	return identity
}
