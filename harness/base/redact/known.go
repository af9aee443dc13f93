package redact

import (
	"encoding/json"
	"html"
	"maps"
	"net/url"
	"slices"
	"strings"
)

const (
	shortest     = 6  // a shorter value appears everywhere by chance, so only its place can show that it is a secret
	unmistakable = 12 // from this length on, a value is also recognised inside a word, and when its end is cut off
	mostAlike    = 64 // values with one beginning that a cut-off text is compared with
)

// public are default passwords and addresses. They are also ordinary words of reports.
var public = []string{
	"postgres", "postgresql", "mongodb", "mariadb", "password", "secret", "idemstorm", "localhost", "127.0.0.1",
}

// Distinctive tells whether a value is unlikely to be a word or a sentence.
func Distinctive(value string) bool {
	if len(value) < 8 {
		return false
	}
	plain := strings.Trim(value[1:], "abcdefghijklmnopqrstuvwxyz '.") == ""
	return !plain || len(value) >= 16 && !strings.Contains(value, " ")
}

// index finds known values in a text, in a time that does not grow with their number.
type index struct {
	values  map[string]bool
	lengths map[string][]int    // by the first bytes, ascending
	alike   map[string][]string // long values by their beginning
	first   [256]bool
	short   []string // credentials that are too short for the index
}

func newIndex() index {
	return index{values: map[string]bool{}, lengths: map[string][]int{}, alike: map[string][]string{}}
}

// clone shares the slices, which insert never changes in place.
func (x *index) clone() index {
	return index{maps.Clone(x.values), maps.Clone(x.lengths), maps.Clone(x.alike), x.first, x.short}
}

// add adds a value as URLs, JSON, HTML and SQL spell it. Logs are read line by line, so each of its lines counts too.
func (x *index) add(value string) {
	if x.values[value] {
		return
	}
	_, value = cutScheme(value)
	quoted, _ := json.Marshal(value) // a string never fails
	decoded, _ := url.QueryUnescape(value)
	for _, spelling := range []string{
		value, decoded, url.QueryEscape(value), url.PathEscape(value), strings.ReplaceAll(url.QueryEscape(value), "+", "%20"),
		string(quoted[1 : len(quoted)-1]), escapeQuotes.Replace(value), strings.ReplaceAll(value, "/", `\/`),
		html.EscapeString(value), strings.ReplaceAll(value, "'", "''"),
	} {
		x.insert(spelling)
	}
	for line := range strings.Lines(value) {
		x.insert(strings.TrimSpace(line))
	}
}

var escapeQuotes = strings.NewReplacer(`"`, `\"`, `\`, `\\`)

func (x *index) insert(s string) {
	if len(s) < shortest || x.values[s] || slices.Contains(public, s) {
		return
	}
	s = strings.Clone(s) // it may be a part of a large text
	x.values[s], x.first[s[0]] = true, true
	lengths := x.lengths[s[:shortest]]
	if at, found := slices.BinarySearch(lengths, len(s)); !found {
		x.lengths[s[:shortest]] = slices.Insert(slices.Clip(lengths), at, len(s))
	}
	if len(s) > unmistakable && len(x.alike[s[:unmistakable]]) < mostAlike {
		x.alike[s[:unmistakable]] = append(slices.Clip(x.alike[s[:unmistakable]]), s)
	}
}

// match is the length of the longest known value at s[at:]; 0 if there is none.
func (x *index) match(s string, at int) int {
	if value, found := wordAt(s, at, x.short); found {
		return len(value)
	}
	rest := s[at:]
	if !x.first[rest[0]] || len(rest) < shortest {
		return 0
	}
	lengths := x.lengths[rest[:shortest]]
	for _, n := range slices.Backward(lengths) {
		if n <= len(rest) && x.values[rest[:n]] && (n >= unmistakable || isBorder(s, at) && isBorder(s, at+n)) {
			return n
		}
	}
	if lengths == nil || len(rest) < unmistakable {
		return 0
	}
	for _, value := range x.alike[rest[:unmistakable]] {
		n := unmistakable
		for n < min(len(rest), len(value)) && rest[n] == value[n] {
			n++
		}
		if isCut(rest[n:]) {
			return n
		}
	}
	return 0
}

// isCut tells whether a quotation in a message ends here.
func isCut(rest string) bool {
	return rest == "" || strings.ContainsRune(`;,)"`, rune(rest[0])) || strings.HasPrefix(rest, "…") || strings.HasPrefix(rest, "...")
}

func isBorder(s string, at int) bool {
	return at == 0 || at == len(s) || !isAlphanumeric(s[at-1]) || !isAlphanumeric(s[at])
}

func isAlphanumeric(c byte) bool { return c|0x20 >= 'a' && c|0x20 <= 'z' || c >= '0' && c <= '9' }

// knownValues replaces the values that were added.
func (p pass) knownValues(s string) string {
	if p.learning || len(p.known.values)+len(p.known.short) == 0 {
		return s
	}
	e := editor{text: s}
	for at := 0; at < len(s); at++ {
		if n := p.known.match(s, at); n > 0 {
			e.change(at, at+n, p.secret)
			at += n - 1
		}
	}
	return e.result()
}
