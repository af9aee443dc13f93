package effect

import (
	"math"
	"math/big"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/internal/facts/evidence"
)

// path leads to one value of a row.
type path struct {
	column  string
	inner   string // into JSON, such as ".wallet.coins"
	element bool   // it leads through an array
}

// values are those of a row. NULL has no entry.
type values map[path]string

// deepest bounds the nesting that is taken apart. What lies deeper is compared as one text.
const deepest = 32

var rangeText = regexp.MustCompile(`^[\[(]"?([^",]*)"?,"?([^",]*)"?[\])]$`) // as PostgreSQL writes one

// flatten takes a row apart, also the JSON in its texts. It returns nil for no row.
func flatten(row []byte) values {
	if len(row) == 0 {
		return nil
	}
	out := values{}
	gjson.ParseBytes(row).ForEach(func(name, value gjson.Result) bool {
		out.add(path{column: name.Str}, value, 0)
		return true
	})
	return out
}

func (v values) add(at path, value gjson.Result, depth int) {
	below := func(name string) path { return path{at.column, at.inner + "." + name, at.element} }
	value = unwrap(value)
	switch {
	case value.Type == gjson.Null:
	case value.IsObject() && depth < deepest:
		value.ForEach(func(name, member gjson.Result) bool {
			v.add(below(name.Str), member, depth+1)
			return true
		})
	case value.IsArray() && depth < deepest:
		list := value.Array()
		v[below("length")] = strconv.Itoa(len(list))
		at.element = true
		for i, element := range list {
			v.add(below(strconv.Itoa(i)), element, depth+1)
		}
	case value.Type != gjson.String:
		v[at] = value.Raw
	case rangeText.MatchString(value.Str):
		ends := rangeText.FindStringSubmatch(value.Str)
		v[below("lower")], v[below("upper")] = ends[1], ends[2]
	default:
		v[at] = value.Str
	}
}

// unwrap returns the document that a text holds, and any other value as it is.
func unwrap(value gjson.Result) gjson.Result {
	if s := value.Str; s != "" && (s[0] == '{' || s[0] == '[') && gjson.Valid(s) {
		return gjson.Parse(s)
	}
	return value
}

// scalar is a value by its form: a number, a time in days, or else a text, which has no n.
type scalar struct {
	n     *big.Rat
	time  bool
	error float64 // of a value that was rounded in binary
}

var decimal = regexp.MustCompile(`^-?\d{1,60}(\.\d{1,60})?([eE][+-]\d{1,3})?$`)

// compactTime is a time without punctuation, as MySQL writes one in a number. As a number it would leap each minute.
const compactTime = "20060102150405"

func parse(text string) scalar {
	const (
		floatDigits, floatError = 15, 1e-13
		longestTime             = 40
	)
	if len(text) == len(compactTime) {
		if t, err := time.Parse(compactTime, text); err == nil {
			return scalar{n: big.NewRat(t.Unix(), day), time: true}
		}
	}
	if decimal.MatchString(text) {
		var s scalar
		s.n, _ = new(big.Rat).SetString(text)
		if len(text) > floatDigits && !s.n.IsInt() {
			s.error = math.Abs(float(s.n)) * floatError
		}
		return s
	}
	if len(text) > longestTime || !strings.ContainsAny(text, "0123456789") {
		return scalar{}
	}
	n, ok := evidence.ParseAmount(text)
	isTime := !ok
	if isTime {
		if n, _, ok = evidence.AmountOrTime(text); !ok {
			return scalar{}
		}
	}
	exact, _ := new(big.Rat).SetString(evidence.Amount(n))
	return scalar{n: exact, time: isTime}
}

func (s scalar) isNumber() bool { return s.n != nil && !s.time }

func float(n *big.Rat) float64 {
	f, _ := n.Float64()
	return f
}

// show writes a number for people.
func show(n *big.Rat) string {
	return strings.TrimSuffix(strings.TrimRight(n.FloatString(8), "0"), ".")
}
