package statement

import (
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"
)

type tokenKind uint8

const (
	wordToken tokenKind = iota // folded to lower case unless quoted
	quotedToken
	textToken // a string literal
	numberToken
	paramToken
	markToken // one character of punctuation, or ::
)

type token struct {
	kind tokenKind
	text string
	at   int // offset in the statement
}

func (t token) is(words ...string) bool {
	for _, word := range words {
		if t.text == word && (t.kind == wordToken || t.kind == markToken) {
			return true
		}
	}
	return false
}

// tokens splits SQL into tokens, without comments. It never fails: an unfinished literal ends with the text.
func tokens(sql string) []token {
	var out []token
	for at := 0; at < len(sql); {
		t, size := nextToken(sql[at:])
		if t.text != "" || t.kind == textToken {
			t.at = at
			out = append(out, t)
		}
		at += size
	}
	return out
}

// nextToken returns the first token of s and its length. The token is empty for a space or a comment.
func nextToken(s string) (token, int) {
	switch c := rune(s[0]); {
	case unicode.IsSpace(c):
		return token{}, 1
	case strings.HasPrefix(s, "--"):
		return token{}, upTo(s, "\n", 2)
	case strings.HasPrefix(s, "/*"):
		depth := 0 // comments nest
		for i := 0; i+1 < len(s); i++ {
			switch s[i : i+2] {
			case "/*":
				depth++
				i++
			case "*/":
				depth--
				i++
			}
			if depth == 0 {
				return token{}, i + 1
			}
		}
		return token{}, len(s)
	case c == '\'':
		return literal(s, 0)
	case (c == 'e' || c == 'E') && len(s) > 1 && s[1] == '\'':
		return literal(s, 1)
	case c == '"':
		n := upTo(s, `"`, 1)
		for n < len(s) && s[n] == '"' { // a doubled quote is part of the name
			n += upTo(s[n:], `"`, 1)
		}
		return token{kind: quotedToken, text: strings.TrimSuffix(s[1:n], `"`)}, n
	case c == '$':
		if n := 1 + span(s[1:], func(c byte) bool { return c >= '0' && c <= '9' }); n > 1 {
			return token{kind: paramToken, text: s[:n]}, n
		}
		if tag := 1 + span(s[1:], isWord); tag < len(s) && s[tag] == '$' {
			n := upTo(s, s[:tag+1], tag+1)
			return token{kind: textToken, text: strings.Trim(s[:n], "$")}, n
		}
		return token{kind: markToken, text: "$"}, 1
	case c >= '0' && c <= '9':
		n := span(s, func(c byte) bool { return isWord(c) || c == '.' })
		return token{kind: numberToken, text: s[:n]}, n
	case isWord(s[0]):
		n := span(s, isWord)
		return token{kind: wordToken, text: strings.ToLower(s[:n])}, n
	case strings.HasPrefix(s, "::"):
		return token{kind: markToken, text: "::"}, 2
	}
	return token{kind: markToken, text: s[:1]}, 1
}

// isWord counts every byte beyond ASCII as a letter, as PostgreSQL does.
func isWord(c byte) bool {
	return c == '_' || c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c >= 0x80
}

// span is the length of the beginning of s whose bytes are all in a set.
func span(s string, in func(byte) bool) int {
	n := 0
	for n < len(s) && in(s[n]) {
		n++
	}
	return n
}

// upTo is the length of s up to and including the first end at or after from.
func upTo(s, end string, from int) int {
	if i := strings.Index(s[from:], end); i >= 0 {
		return from + i + len(end)
	}
	return len(s)
}

// literal reads a string from its quote at open; E'…' has backslash escapes.
func literal(s string, open int) (token, int) {
	i := open + 1
	for ; i < len(s); i++ {
		switch {
		case open > 0 && s[i] == '\\':
			i++
		case s[i] == '\'' && i+1 < len(s) && s[i+1] == '\'':
			i++
		case s[i] == '\'':
			return token{kind: textToken, text: s[open+1 : i]}, i + 1
		}
	}
	return token{kind: textToken, text: s[min(open+1, len(s)):]}, len(s)
}

// Form is the normal form of SQL: what may differ between two runs of the same code is a question mark. That are literals, numbers, names that drivers
// number, such as savepoint s1402_x4, and UUIDs in names, as in tables of one tenant.
func Form(sql string) string {
	if found, ok := forms.Load(sql); ok {
		return found.(string)
	}
	out := formOf(tokens(sql), false)
	if !strings.Contains(out, "?") { // a text with a literal may never come again
		forms.Store(sql, out)
	}
	return out
}

// forms holds the normal forms of texts without literals.
var forms sync.Map

// formOf writes the normal form. Cached forms keep the literals that decide what a statement does: the names of settings.
func formOf(ts []token, cached bool) string {
	var b strings.Builder
	for _, one := range split(ts) {
		name := sessionName(one)
		for i, t := range one {
			if b.Len() > 0 {
				b.WriteByte(' ')
			}
			switch {
			case cached && i > 1 && one[i-2].is("set_config"):
				b.WriteString("'" + t.text + "'")
			case t.kind == textToken || t.kind == numberToken || i == name && strings.ContainsAny(t.text, "0123456789"):
				b.WriteByte('?')
			case t.kind == quotedToken:
				b.WriteString(`"` + withoutID(t.text) + `"`)
			default:
				b.WriteString(withoutID(t.text))
			}
		}
	}
	return b.String()
}

// uuids finds UUIDs, also in names that are not quoted and cannot have hyphens.
var uuids = regexp.MustCompile(`[0-9a-f]{8}[-_]?[0-9a-f]{4}[-_]?[0-9a-f]{4}[-_]?[0-9a-f]{4}[-_]?[0-9a-f]{12}`)

// withoutID writes a question mark for each UUID in a name.
func withoutID(name string) string {
	if len(name) < 32 {
		return name
	}
	return uuids.ReplaceAllString(name, "?")
}

// split splits the tokens of one message into statements, each with the semicolon that ends it.
func split(ts []token) (out [][]token) {
	for len(ts) > 0 {
		end := slices.IndexFunc(ts, func(t token) bool { return t.is(";") }) + 1
		if end == 0 {
			end = len(ts)
		}
		out = append(out, ts[:end])
		ts = ts[end:]
	}
	return out
}

// sessionName finds the name of the savepoint, prepared statement or cursor in a statement; -1 for none. Only its own session knows such a name.
func sessionName(ts []token) int {
	at := -1
	switch {
	case ts[0].is("savepoint", "prepare", "execute", "declare", "close", "release", "deallocate"):
		at = 1
	case ts[0].is("rollback", "abort"):
		at = slices.IndexFunc(ts, func(t token) bool { return t.is("to") }) + 1
		if at == 0 {
			return -1
		}
	case ts[0].is("fetch", "move"): // the name comes last, after a direction and a number
		at = len(ts) - 1
		if ts[at].is(";") {
			at--
		}
	default:
		return -1
	}
	if at+1 < len(ts) && (ts[at].is("savepoint") || ts[0].is("deallocate") && ts[at].is("prepare")) && !ts[at+1].is(";") {
		at++
	}
	return at
}
