package serial

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/redact"
)

// A signed or encrypted text may have the time in it, in whole seconds. Quick runs then share it as if it were a
// constant, and a later run has another. If the text can be read, only its times are dropped. Otherwise the serial runs
// must show that it follows the clock.

var webToken = regexp.MustCompile(redact.WebToken)

// Timeless replaces each JSON Web Token among some values by a name for its claims without their times. Otherwise two
// tokens would be equal or not, depending on the second in which they were signed.
func Timeless(values map[string]string) map[string]string {
	out := make(map[string]string, len(values))
	for path, value := range values {
		out[path] = webToken.ReplaceAllStringFunc(value, nameOfToken)
	}
	return out
}

func nameOfToken(token string) string {
	payload, err := base64.RawURLEncoding.DecodeString(strings.Split(token, ".")[1])
	if err != nil {
		return token
	}
	claims := Values(payload, nil)
	maps.DeleteFunc(claims, func(_, value string) bool { return kindOf(value) == instant })
	return fmt.Sprintf("(signed %.6x)", sha256.Sum256(fmt.Append(nil, claims)))
}

// isCode is false for a number, a word and a sentence, which may be an amount or a state.
func isCode(value string) bool {
	return kindOf(value) == identity && !number.MatchString(value) &&
		strings.ContainsAny(value, "0123456789") && !strings.Contains(value, " ")
}

// freeStamped takes the codes of a place for generated if the requests have made them, runs of one order from the same
// rows have shared one that another run lacks, and none has come back after it was replaced.
func (o *Orders) freeStamped() {
	if o.stamped == nil {
		o.stamped = map[string]bool{}
	}
	for name, p := range o.places {
		isStamp := func(value string) bool { return p.fixed[value] && isCode(value) && !o.wasThere(value) }
		refutes := func(value string) bool { return isStamp(value) && o.comesBack(name, value) }
		_, decided := o.stamped[name]
		switch {
		case slices.ContainsFunc(p.unshared, refutes):
			o.stamped[name] = false
		case !decided && slices.ContainsFunc(p.unshared, isStamp):
			o.stamped[name] = true
		}
		if o.stamped[name] {
			p.varies[identity], p.undrawn = true, true
			maps.DeleteFunc(p.fixed, func(value string, _ bool) bool { return isStamp(value) })
		}
	}
}

// comesBack reports whether a run lacks a value that an earlier and a later run of its order have. No clock does that.
func (o *Orders) comesBack(place, value string) bool {
	had, lost := map[string]bool{}, map[string]bool{}
	for _, e := range o.ends {
		order, has := fmt.Sprint(e.Order), slices.Contains(e.byPlace()[place], value)
		if has && lost[order] {
			return true
		}
		had[order], lost[order] = had[order] || has, had[order] && !has
	}
	return false
}

func (o *Orders) wasThere(value string) bool {
	held := func(row Row) bool {
		return !row.Added && slices.Contains(slices.Collect(maps.Values(row.Values)), value)
	}
	return slices.ContainsFunc(o.ends, func(e End) bool { return slices.ContainsFunc(e.Rows, held) })
}
