package serial

import (
	"encoding/json"
	"maps"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// Null is the value of a column that is NULL, and of a member that is null.
const Null = "null"

// Values are the scalar values of a JSON document by their paths, such as items.0.price. Texts that are JSON documents themselves are read too.
// Anything else is one value with an empty path. names replaces values that are new in each run, such as idempotency keys; it may be nil.
func Values(document []byte, names *strings.Replacer) map[string]string {
	out := map[string]string{}
	var value any
	decoder := json.NewDecoder(strings.NewReader(string(document)))
	decoder.UseNumber()
	if err := decoder.Decode(&value); err != nil || decoder.More() {
		value = string(document)
	}
	flatten(out, "", value, names)
	return out
}

// Lasting is Values without times, which two documents may share by chance.
func Lasting(document []byte) map[string]string {
	values := Values(document, nil)
	maps.DeleteFunc(values, func(_, value string) bool { return kindOf(value) == instant })
	return values
}

func flatten(out map[string]string, path string, value any, names *strings.Replacer) {
	below := func(name string) string {
		if path == "" {
			return name
		}
		return path + "." + name
	}
	switch v := value.(type) {
	case map[string]any:
		for name, member := range v {
			flatten(out, below(name), member, names)
		}
	case []any:
		for i, element := range v {
			flatten(out, below(strconv.Itoa(i)), element, names)
		}
	case string:
		if inner := strings.TrimSpace(v); strings.HasPrefix(inner, "{") || strings.HasPrefix(inner, "[") {
			var document any
			decoder := json.NewDecoder(strings.NewReader(inner))
			decoder.UseNumber()
			if decoder.Decode(&document) == nil && !decoder.More() {
				flatten(out, path, document, names)
				return
			}
		}
		if names != nil {
			v = names.Replace(v)
		}
		if m := moment.FindString(v); m != "" && m != v {
			v = moment.ReplaceAllString(v, "(time)")
		}
		out[path] = v
	case nil:
		out[path] = Null
	case json.Number:
		out[path] = v.String()
	case bool:
		out[path] = strconv.FormatBool(v)
	}
}

// kind says how a value that differs between two runs of one order is compared.
type kind int

const (
	identity kind = iota // by structure: it is long enough that two of them are not equal by chance
	instant              // not at all
	small                // not at all, and the result says so
)

// moment is a time as databases and programs write it.
var moment = regexp.MustCompile(`\d{4}-\d\d-\d\d[T ]\d\d:\d\d(:\d\d)?([.,]\d+)?( ?(Z|UTC|[+-]\d\d(:?\d\d)?))?`)

var (
	date   = regexp.MustCompile(`^(\d{4}-\d\d-\d\d|\d\d:\d\d(:\d\d(\.\d+)?)?([+-]\d\d)?)$`)
	number = regexp.MustCompile(`^-?\d+(\.\d+)?([eE][+-]?\d+)?$`)
)

// shortest is the number of characters from which on a value identifies something. For the numbers of sequences, see Drawn.
const shortest = 6

func kindOf(value string) kind {
	if moment.FindString(value) == value && value != "" || date.MatchString(value) {
		return instant
	}
	if number.MatchString(value) {
		n, err := strconv.ParseInt(value, 10, 64)
		if err != nil {
			return small // a fraction, such as a duration
		}
		for _, unit := range []time.Duration{time.Second, time.Millisecond, time.Microsecond, time.Nanosecond} {
			if perYear := int64(365 * 24 * time.Hour / unit); n/perYear >= 50 && n/perYear < 75 { // since 1970
				return instant
			}
		}
	}
	if len(value) < shortest {
		return small
	}
	return identity
}
