package redact

import (
	"encoding/json"
	"iter"
	"regexp"
	"strings"
)

// WebToken is the pattern of a JSON web token. It has no groups.
const WebToken = `eyJ[\w-]{8,}\.[\w-]{8,}\.[\w-]*`

// deepest bounds encodings inside one another, such as JSON in base64 in a member of JSON.
const deepest = 8

func (p pass) text(s string) string {
	if p.depth++; p.depth > deepest {
		return p.knownValues(s)
	}
	if strings.HasPrefix(s, gzipMagic) {
		return p.encoded(s, inflate(s))
	}
	trimmed := strings.TrimSpace(s)
	if trimmed != "" && strings.Contains(`{["`, trimmed[:1]) && !p.known.values[trimmed] && json.Valid([]byte(s)) {
		return p.document(s)
	}
	return p.encodedWords(p.assignments(p.forms(p.knownValues(s))))
}

// forms are credentials that need no name. The first group is the secret. hint spares most texts the slow search.
var forms = []struct {
	hint string
	form *regexp.Regexp
}{
	{"@", regexp.MustCompile(`://[^\s:/?#"]*:([^\s/"]+)@`)},
	{"@", regexp.MustCompile(`https?://([^\s:/?#@"]{12,})(?::\*{0,3})?@`)}, // a token as the user
	{"@tcp(", regexp.MustCompile(`\w:([^\s"]+)@tcp\(`)},
	{"eyJ", regexp.MustCompile(`\b(` + WebToken + `)`)},
	{"k_", regexp.MustCompile(`\b([sr]k_(?:live|test)_\w{8,})`)},
	{"PRIVATE KEY", regexp.MustCompile(`(?s)-----BEGIN [A-Z ]*PRIVATE KEY-----(.*?)-----END`)},
}

func (p pass) forms(s string) string {
	for _, f := range forms {
		if strings.Contains(s, f.hint) {
			e := editor{text: s}
			for _, at := range f.form.FindAllStringSubmatchIndex(s, -1) {
				e.change(at[2], at[3], p.secret)
			}
			s = e.result()
		}
	}
	return s
}

// assigned is what follows the name of a field. The group that matches is its value.
var assigned = regexp.MustCompile(`^(?:` + strings.Join([]string{
	`["'\x60\]]* *(?:=>|=|:) *(?:"((?:[^"\\\n]|\\.)*)|'((?:[^'\n]|'')*))`, // JSON that is cut off, SQL, logged objects
	`\\" *: *\\"([^"\\\n]*)`, // JSON inside quotation marks
	`" *: *(\d{3,})`,         // a number
	`(?:\]|%5[Dd])?=([^\s&;,"'<>()$?][^\s&;,"'<>()]*)`, // query, form, cookie; no SQL parameter
	`>([^<\n]+)</`,         // XML
	`\]?"\r\n\r\n([^\r]+)`, // multipart
	`: *((?i:bearer|basic|token) [\w.~+/=-]{8,})`,        // header
	`(?::| =| is)? +"?(?P<prose>[\w.~+/=$-]{7,}[\w+/=])`, // a sentence, or a command
}, "|") + `)`)

var prose = assigned.SubexpIndex("prose")

// assignments replaces the values that follow the name of a credential.
func (p pass) assignments(s string) string {
	e, done, name := editor{text: s}, 0, ""
	for from, to := range words(s, "_-") {
		parent := name
		if name = s[from:to]; strings.HasSuffix(s[:from], "%") && strings.HasPrefix(name, "5B") { // an encoded [
			name = name[2:]
		}
		isCredential := p.secrecyBelow(parent, name) != nothing
		if from < done || !isCredential && p.typed[name] == nil {
			continue
		}
		at := assigned.FindStringSubmatchIndex(s[to:])
		for group := 1; 2*group < len(at); group++ {
			begin, end := to+at[2*group], to+at[2*group+1]
			if begin < to || group == prose && !strings.ContainsAny(s[begin:end], "0123456789") {
				continue
			}
			if isCredential || p.isTyped(name, s[begin:end]) {
				e.change(begin, end, p.credential)
				done = end
			}
		}
	}
	return e.result()
}

// alphanumerics is isAlphanumeric as a table, which is several times as fast on random text.
var alphanumerics = func() (table [256]bool) {
	for c := range table {
		table[c] = isAlphanumeric(byte(c))
	}
	return table
}()

// words yields the beginning and the end of each run of letters, digits and the other characters.
func words(s, others string) iter.Seq2[int, int] {
	return func(yield func(int, int) bool) {
		inWord := alphanumerics
		for i := range len(others) {
			inWord[others[i]] = true
		}
		from := 0
		for to := range len(s) + 1 {
			if to < len(s) && inWord[s[to]] {
				continue
			}
			if to > from && !yield(from, to) {
				return
			}
			from = to + 1
		}
	}
}

// editor changes parts of a text from left to right. It copies nothing unless a part changes.
type editor struct {
	text   string
	out    []byte
	copied int
}

func (e *editor) change(from, to int, change func(string) string) {
	if changed := change(e.text[from:to]); changed != e.text[from:to] {
		e.out, e.copied = append(append(e.out, e.text[e.copied:from]...), changed...), to
	}
}

func (e *editor) result() string {
	if e.copied == 0 {
		return e.text
	}
	return string(append(e.out, e.text[e.copied:]...))
}
