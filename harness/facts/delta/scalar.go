package delta

import (
	"math"
	"math/big"
	"regexp"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
)

// Scalar is one value by its form: a number, a time or duration in days, or another text.
type Scalar struct {
	N     *big.Rat // nil for another text
	Time  bool     // N counts days, for a time since 1970
	Error float64  // by how much N may be off, if it was rounded in binary
}

const day = 24 * 60 * 60 // seconds

var decimal = regexp.MustCompile(`^-?\d{1,60}(\.\d{1,60})?([eE][+-]\d{1,3})?$`)

// IsDecimal reports whether a text is a number without a currency or separators, such as "-12.50".
func IsDecimal(text string) bool { return decimal.MatchString(text) }

// compactTime is a time without punctuation, as MySQL writes it in a number. As a number it would leap each minute.
const compactTime = "20060102150405"

// Parse reads a value exactly. "12.50" and "$12.50" are numbers; "2027-01-02" and "3 days" are times. A Unix time is a
// number here, because it may also be a large balance.
func Parse(text string) Scalar {
	const (
		floatDigits, floatError = 15, 1e-13
		longestTime             = 40
	)
	if len(text) == len(compactTime) {
		if t, err := time.Parse(compactTime, text); err == nil {
			return Scalar{N: big.NewRat(t.Unix(), day), Time: true}
		}
	}
	if IsDecimal(text) {
		var s Scalar
		s.N, _ = new(big.Rat).SetString(text)
		if len(text) > floatDigits && !s.N.IsInt() {
			s.Error = math.Abs(s.Float()) * floatError
		}
		return s
	}
	if len(text) > longestTime || !strings.ContainsAny(text, "0123456789") {
		return Scalar{}
	}
	n, ok := evidence.ParseAmount(text)
	isTime := !ok
	if isTime {
		n, _, ok = evidence.AmountOrTime(text)
	}
	if !ok {
		return Scalar{}
	}
	exact, _ := new(big.Rat).SetString(evidence.Amount(n))
	return Scalar{N: exact, Time: isTime}
}

// IsNumber reports whether the value is a number.
func (s Scalar) IsNumber() bool { return s.N != nil && !s.Time }

// Float is N, rounded. It is 0 for another text.
func (s Scalar) Float() float64 {
	if s.N == nil {
		return 0
	}
	n, _ := s.N.Float64()
	return n
}

// Number is Parse for callers that need no exact value.
func Number(text string) (n float64, ok bool) {
	s := Parse(text)
	if !s.IsNumber() {
		return 0, false
	}
	return s.Float(), true
}
