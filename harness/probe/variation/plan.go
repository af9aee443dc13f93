// Package variation varies the request of a target file, and finds out whether the service tells the variations apart
// under one key. It is a stage of `idemstorm test`, and no part of a plan.
//
// An experiment sends a first request, the variation under the same key, and then the variation under an unrelated key. The
// last one is the control: it shows whether the service accepts the variation, and where it saves the varied value.
package variation

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	values "github.com/idemstorm/idemstorm/harness/facts/request"
)

// kind says which rule applies to a variation. Its numbers are saved.
type kind int

const (
	otherValue    kind = iota // another value in the body, the path, the query or a header
	otherSpelling             // the same request
	otherKey                  // a long key with another last character
	later                     // the same request after a while
)

const (
	mostValues = 24 // of a request that are varied, beside its headers
	mostLong   = 4  // texts that are made longer
	longText   = 300
	laterBy    = 3 * time.Second
)

// keyLengths are tried in turn, because a service may cut keys at one length and refuse them from another.
var keyLengths = []int{48, 64, 128, 255, 512}

// variation makes two requests of the usual one.
type variation struct {
	Kind      kind   `json:"kind,omitempty"`
	In        string `json:"in,omitempty"` // of the value that differs
	Name      string `json:"name"`         // the same
	KeyLength int    `json:"key_length,omitempty"`
	pair      func(usual request) (first, second sample)
}

// sample is a request with the value that was varied.
type sample struct {
	request
	value string
}

// differs names the difference for people.
func (v variation) differs() string {
	if v.In == inHeader {
		return "the header " + v.Name
	}
	return v.Name
}

func unchanged(r request) (first, second sample) { return sample{request: r}, sample{request: r} }

// plan lists the variations of a request. key is its key, whose places stay. left counts the values beyond the bound.
// Long keys and values come last, because the service may not survive them.
func plan(usual request, key string) (list []variation, left int) {
	var long []variation
	values := 0
	for i, p := range usual.parts() {
		if !p.mayVary() || strings.Contains(p.value, key) {
			continue
		}
		if p.in != inHeader {
			if values++; values > mostValues {
				left++
				continue
			}
		}
		list = append(list, variation{In: p.in, Name: p.name, pair: varyPart(i, withNearest)})
		if p.text && len(long) < mostLong {
			long = append(long, variation{In: p.in, Name: "the end of a long value of " + p.name, pair: varyPart(i, func(value string) (string, string) {
				value = padded(value)
				return value + "a", value + "b"
			})})
		}
	}
	list = append(list, variation{In: inQuery, Name: "an added query parameter", pair: addParameter})
	if usual.respelled().body != usual.body {
		list = append(list, variation{Kind: otherSpelling, Name: "the spelling of the body", pair: func(r request) (first, second sample) {
			return sample{request: r}, sample{request: r.respelled()}
		}})
	}
	for _, n := range keyLengths {
		name := fmt.Sprintf("the last character of a key of %d characters", n)
		list = append(list, variation{Kind: otherKey, Name: name, KeyLength: n, pair: unchanged})
	}
	return slices.Concat(list, long), left
}

// mayVary is false for a word of the path, for a header that describes the body, and for a value without a neighbour.
func (p part) mayVary() bool {
	isID := p.in != inPath || strings.ContainsAny(p.value, "0123456789")
	describesBody := p.in == inHeader && strings.HasPrefix(p.name, "Content-")
	return isID && !describesBody && values.Nearest(p.value) != p.value
}

func withNearest(value string) (first, second string) { return value, values.Nearest(value) }

// varyPart changes the i-th part. If a generated value has given the request another form, it changes nothing.
func varyPart(i int, values func(string) (first, second string)) func(request) (first, second sample) {
	return func(r request) (first, second sample) {
		parts := r.parts()
		if i >= len(parts) {
			return unchanged(r)
		}
		a, b := values(parts[i].value)
		if first = (sample{r, a}); a != parts[i].value {
			first.request = parts[i].with(a)
		}
		return first, sample{parts[i].with(b), b}
	}
}

// addParameter shows whether the service compares requests at all.
func addParameter(r request) (first, second sample) {
	other, separator := r, "?"
	if strings.Contains(r.path, "?") {
		separator = "&"
	}
	other.path += separator + "idemstorm=1"
	return sample{request: r}, sample{request: other}
}

// without is the request without a header.
func (r request) without(name string) request {
	r.header = r.header.Clone()
	r.header.Del(name)
	return r
}

// lengthen repeats a key up to a length, and ends it with a letter.
func lengthen(key string, length int, last string) string {
	return strings.Repeat(key, length/len(key)+1)[:length-1] + last
}

// namesUser says whether the answer to a request without a header shows that the header is a credential.
func namesUser(status int) bool {
	return status == http.StatusUnauthorized || status == http.StatusForbidden
}
