package contract

import (
	"fmt"
	"hash/crc32"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/base/redact"
)

// shape is what the successful answers to requests under different keys have in common, by part. Names and texts are only
// compared with each other.
type shape map[string]part

// part is a JSON member, a body that is no JSON, or a piece of the page of a redirect.
type part struct {
	Value     string `json:"value"`               // see fingerprint; anyValue if the controls differ in it
	Generated bool   `json:"generated,omitempty"` // it depends on the key, as an id does
	Optional  bool   `json:"optional,omitempty"`  // not every control has it
}

const (
	anyValue = "*"

	bodyPart   = "body"
	pathPart   = "path "   // before the number of a segment
	memberPart = "json "   // before the member's path
	failedPart = "failed " // before the place of a call that has failed in a batch
	promptPart = "prompt"  // only in Meanings.Controls: none had the status 202

	deepestMember = 5
)

// fingerprint is equal for values that differ only in ids, times and amounts. Zero is kept apart, because it often is
// the code of a success.
func fingerprint(value string) string {
	if isFlag(value) || value == "0" {
		return value
	}
	return fmt.Sprintf("%08x", crc32.ChecksumIEEE(maskWordsWithDigits(value)))
}

// The classes of bytes in maskWordsWithDigits.
const inWord, digit = 1, 2

var byteClasses = func() (classes [256]byte) {
	for _, c := range "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz-" {
		classes[c] = inWord
	}
	for _, c := range "0123456789" {
		classes[c] = inWord | digit
	}
	return classes
}()

// maskWordsWithDigits replaces each run of letters, digits and hyphens that has a digit by *. It reads every answer of a
// run, and a regular expression would need a second for each few megabytes.
func maskWordsWithDigits(text string) (out []byte) {
	for at := 0; at < len(text); {
		end, found := at, byte(0)
		for ; end < len(text) && byteClasses[text[end]] != 0; end++ {
			found |= byteClasses[text[end]]
		}
		if end = max(end, at+1); found&digit != 0 {
			out = append(out, '*')
		} else {
			out = append(out, text[at:end]...)
		}
		at = end
	}
	return out
}

func isFlag(value string) bool { return value == "true" || value == "false" }

func (p part) allows(value string) bool { return p.Value == anyValue || p.Value == fingerprint(value) }

// partsOf takes an answer apart. The status is left out: replays often have another one.
func partsOf(a Received) map[string]string {
	parts := map[string]string{}
	if page := a.page(); page != nil {
		for i, segment := range strings.Split(page.Path, "/") {
			parts[pathPart+strconv.Itoa(i)] = segment
		}
		for name, values := range page.Query() {
			parts["query "+name] = values[0]
		}
	} else if body := gjson.ParseBytes(a.Body); body.Type == gjson.JSON && gjson.Valid(body.Raw) {
		addMembers(parts, memberPart, body, deepestMember)
		for _, place := range failedCalls(a.Body) {
			parts[failedPart+strconv.Itoa(place)] = "true"
		}
	} else {
		parts[bodyPart] = strings.TrimSpace(string(a.Body))
	}
	return parts
}

// addMembers adds the values of an object that are not null. The first element of an array stands for all.
func addMembers(parts map[string]string, prefix string, of gjson.Result, depth int) {
	of.ForEach(func(key, value gjson.Result) bool {
		switch name := prefix + gjson.Escape(key.String()); {
		case value.Type == gjson.Null:
		case value.Type != gjson.JSON:
			parts[name] = value.String()
		case depth > 1:
			addMembers(parts, name+".", value, depth-1)
		}
		return of.IsObject()
	})
}

// webToken matches a JSON Web Token. It holds its time, so only two controls within one second have the same.
var webToken = regexp.MustCompile(`^(\w+ )?` + redact.WebToken + `$`)

func newShape(first, second Received) shape {
	a, b, s := partsOf(first), partsOf(second), shape{}
	for _, name := range slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b)) {
		one, inFirst := a[name]
		other, inSecond := b[name]
		p := part{Value: fingerprint(one), Generated: one != other, Optional: inFirst != inSecond}
		// A random id of letters and digits may have no digit next time.
		_, err := strconv.ParseUint(one, 10, 64)
		if p.Generated && (err != nil || !p.allows(other)) || webToken.MatchString(one) {
			p.Value = anyValue
		}
		s[name] = p
	}
	return s
}

// namesResult reports whether successes have JSON members that depend on the key.
func (s shape) namesResult() bool {
	for name, p := range s {
		if p.Generated && strings.HasPrefix(name, memberPart) {
			return true
		}
	}
	return false
}

// fits reports whether an answer looks like the controls. Where these name their result, it must name one too, and its
// other members may follow the request. Otherwise it must be the same in every part.
func (s shape) fits(parts map[string]string) bool {
	var added, missing, changed, flipped, hasResult, lacksResult bool
	for name := range parts {
		isNew := s[name] == part{}
		if isNew && strings.HasPrefix(name, failedPart) {
			return false
		}
		added = added || isNew
	}
	for name, p := range s {
		value, has := parts[name]
		switch {
		case p.Optional, strings.HasPrefix(name, failedPart):
		case !has:
			missing, lacksResult = true, lacksResult || p.Generated
		case !p.allows(value):
			changed, flipped = true, flipped || isFlag(value)
		case p.Generated:
			hasResult = true
		}
	}
	switch {
	case !s.namesResult():
		return !added && !missing && !changed
	case lacksResult: // it may be a shorter form
		return hasResult && !added && !changed
	}
	return !flipped || !added // an error with a time or a request id has a flag and a message too
}

// Contradicts reports whether two answers to new requests cannot both be taken for successes: in JSON they have no
// member in common, or the later one turns a flag around and adds a member. A declared success contradicts nothing.
func (c *Contract) Contradicts(first, later Received) bool {
	if c.Meanings.declared(later) == AnswerDone {
		return false
	}
	before := map[string]string{}
	for name, value := range partsOf(first) {
		before[fingerprint(name)] = value // a name may be an id
	}
	var shared, added, flipped bool
	for name, value := range partsOf(later) {
		was, has := before[fingerprint(name)]
		if !strings.HasPrefix(name, memberPart) {
			return false
		}
		shared, added = shared || has, added || !has
		flipped = flipped || isFlag(was) && isFlag(value) && was != value
	}
	return added && (flipped || !shared && len(before) > 0)
}

// Learn takes the answers to two undisturbed requests under different keys as controls for their route. It reports
// whether they name their result; if not, requests with other bodies need controls of their own.
func (c *Contract) Learn(first, second Received) (namesResult bool) {
	s := newShape(first, second)
	if first.Status != http.StatusAccepted && second.Status != http.StatusAccepted {
		s[promptPart] = part{Optional: true}
	}
	m := &c.Meanings
	if !slices.ContainsFunc(m.Controls[first.Route], func(known shape) bool { return maps.Equal(known, s) }) {
		controls := map[string][]shape{} // copies of the contract keep theirs
		maps.Copy(controls, m.Controls)
		controls[first.Route] = append(slices.Clip(controls[first.Route]), s)
		m.Controls = controls
	}
	return s.namesResult()
}

// LearnHeaders notes the headers in which two replays of one key differ.
func (c *Contract) LearnHeaders(first, second Received) {
	for _, line := range first.Headers {
		name, value, _ := strings.Cut(line, ": ")
		if c.RoleOf(name) == HeaderUnknown && second.header(name) != value {
			c.Meanings.VaryingHeaders = append(slices.Clip(c.Meanings.VaryingHeaders), name)
		}
	}
}
