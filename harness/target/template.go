package target

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// bodyFields are the placeholders in paths and bodies. Their values depend on the key only, so all requests under one key are equal.
var bodyFields = []string{"unique", "number", "number:1-9", "choice:a|b", "timestamp", "key", "position"}

var placeholder = regexp.MustCompile(`\{\{\s*([^{}\r\n]*?)\s*\}\}`)

// template is a parsed text with placeholders.
type template []part

// part is a constant text, or a placeholder if field is set.
type part struct {
	text      string
	field     string
	argument  string
	low, span int      // number
	repeat    int      // number: how often the same small range stands before it in the text
	words     []string // choice
	quoted    bool     // it stands within a string of a JSON body
	inForm    bool     // it stands in a URL-encoded form
}

// Values decide what the placeholders of a request stand for.
type Values struct {
	Key      string            // {{key}}, from which the other generated values follow
	Seed     string            // they follow from this instead, if it is set
	Turn     int               // numbers and choices are taken in turn, by this one, from 1; 0 draws them
	Alike    bool              // choices, and numbers of small ranges, are the same under every key
	Position string            // id of a resource that the request uses up; "" for none
	Saved    map[string]string // by setup requests, for the key and its user

	loaded time.Time
}

// SameForAll is a seed for requests that must not differ.
const SameForAll = "the same for all"

var numberRange = regexp.MustCompile(`^\s*(\d{1,9})\s*-\s*(\d{1,9})\s*$`)

// parseTemplate parses a text. It refuses placeholders that are not among the known ones.
func parseTemplate(text string, known []string) (t template, err error) {
	end, ranges := 0, map[string]int{}
	for _, m := range placeholder.FindAllStringSubmatchIndex(text, -1) {
		if m[0] > end {
			t = append(t, part{text: text[end:m[0]]})
		}
		end = m[1]
		content := text[m[2]:m[3]]
		name, argument, hasArgument := strings.Cut(content, ":")
		p := part{field: name, argument: argument, low: 1, span: 1000}
		switch {
		case name == "number" && hasArgument:
			r := numberRange.FindStringSubmatch(argument)
			if r == nil {
				return nil, fmt.Errorf("{{%s}} is not a range of numbers; write {{number:1-9}}", content)
			}
			low, _ := strconv.Atoi(r[1]) // the pattern allows digits only
			high, _ := strconv.Atoi(r[2])
			if high < low {
				return nil, fmt.Errorf("{{%s}} is not a range of numbers; write {{number:1-9}}", content)
			}
			p.low, p.span = low, high-low+1
		case name == "braces" && hasArgument: // {{braces:name}} is the text {{name}}
			_, rest, _ := strings.Cut(text[m[0]:m[1]], ":")
			p.text = "{{" + rest
		case name == "bytes" && hasArgument:
			decoded, err := base64.StdEncoding.DecodeString(argument)
			if err != nil {
				return nil, fmt.Errorf("{{%.40s}} is not in Base64; write one such as {{bytes:iVBORw==}}", content)
			}
			p.text = string(decoded)
		case name == "choice" && argument != "":
			p.words = strings.Split(argument, "|")
		case hasArgument || name == "choice" || !slices.Contains(known, name):
			return nil, unknownField(content, known)
		}
		if name == "number" && p.span < manyNumbers { // a larger range may be an id, which a body may name twice
			p.repeat = ranges[argument]
			ranges[argument]++
		}
		t = append(t, p)
	}
	if end < len(text) {
		t = append(t, part{text: text[end:]})
	}
	return t, nil
}

// parseBody parses a body. In JSON, a saved value that stands within a string is escaped.
func parseBody(text string, known []string) (template, error) {
	t, err := parseTemplate(text, known)
	if !isJSON(text) {
		return t, err
	}
	quoted := false
	for i := range t {
		t[i].quoted = quoted
		for at := 0; at < len(t[i].text); at++ {
			switch t[i].text[at] {
			case '\\':
				at++
			case '"':
				quoted = !quoted
			}
		}
	}
	return t, err
}

// isJSON says whether a body with placeholders is written as a JSON object or list.
func isJSON(text string) bool {
	text = strings.TrimSpace(text)
	return strings.HasPrefix(text, "{") && !strings.HasPrefix(text, "{{") || strings.HasPrefix(text, "[")
}

func unknownField(name string, known []string) error {
	return fmt.Errorf("there is no field {{%s}}; write one of {{%s}}", name, strings.Join(known, "}}, {{"))
}

// uses reports whether the template contains a placeholder.
func (t template) uses(field string) bool {
	return slices.ContainsFunc(t, func(p part) bool { return p.field == field })
}

// fill appends the text with all values to b.
func (t template) fill(b []byte, v Values) []byte {
	seed := cmp.Or(v.Seed, v.Key)
	for i := range t {
		p, start := &t[i], len(b)
		switch p.field {
		case "", "braces", "bytes":
			b = append(b, p.text...)
		case "unique":
			b = append(b, Token(seed)...)
		case "key":
			b = append(b, v.Key...)
		case "position":
			b = append(b, v.Position...)
		case "number":
			n := p.low + v.choose(seed, p.argument, p.span, p.repeat)
			if n == 1 && v.Alike && p.low+p.span > 2 { // a quantity of one could not be told from a count of requests
				n = 2
			}
			b = strconv.AppendInt(b, int64(n), 10)
		case "choice":
			b = append(b, p.words[v.choose(seed, p.argument, len(p.words), 0)]...)
		case "timestamp":
			b = v.loaded.AppendFormat(b, time.RFC3339)
		default:
			value, saved := v.Saved[p.field]
			if !saved { // the keys of a plan are counted before they are set up
				value = "0"
			}
			if p.quoted {
				escaped, _ := json.Marshal(value) // a string never fails
				value = string(escaped[1 : len(escaped)-1])
			}
			b = append(b, value...)
		}
		if p.inForm && p.field != "" {
			b = append(b[:start], url.QueryEscape(string(b[start:]))...)
		}
	}
	return b
}

// choose returns a number below n. Each repeat of a placeholder gets one of its own.
func (v Values) choose(seed, argument string, n, repeat int) int {
	if turn := v.Turn - 1; turn >= 0 {
		return (turn + turn/n + repeat*(1+turn/n)) % n // two placeholders do not always have the same pairs of values
	}
	if v.Alike && n < manyNumbers {
		seed = SameForAll
	}
	if repeat > 0 {
		argument = strconv.Itoa(repeat) + " " + argument
	}
	return hashNumber(seed, argument, n)
}

// hashNumber returns a number below n that depends on the key and the placeholder's argument, by the hash FNV-1a.
func hashNumber(key, argument string, n int) int {
	sum := uint32(2166136261)
	for _, text := range [2]string{key, argument} {
		for i := range len(text) {
			sum = (sum ^ uint32(text[i])) * 16777619
		}
	}
	return int(sum % uint32(n))
}

// fillAddresses replaces the placeholders of commands and environment variables; validate has refused unknown ones.
func fillAddresses(text string, addresses map[string]string) string {
	return placeholder.ReplaceAllStringFunc(text, func(field string) string {
		return addresses[placeholder.FindStringSubmatch(field)[1]]
	})
}

// knownAddresses refuses placeholders that are not among the known ones.
func knownAddresses(text string, known []string) error {
	for _, m := range placeholder.FindAllStringSubmatch(text, -1) {
		if !slices.Contains(known, m[1]) {
			return unknownField(m[1], known)
		}
	}
	return nil
}
