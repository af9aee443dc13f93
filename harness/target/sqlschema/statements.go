package sqlschema

import (
	"errors"
	"iter"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// dialect is how a database spells comments and quoted texts.
type dialect int

const (
	postgreSQL dialect = iota
	mySQL
)

var (
	dollarQuote = lazyRegexp(`^\$(?:[\pL_][\pL\d_]*)?\$`)
	copyIn      = lazyRegexp(copyInExpr)
)

const copyInExpr = `(?is)^COPY\s.*\sFROM\s+stdin\b`

// statements yields each statement, or command of psql, with its offset. Comments between them and the rows of COPY are
// skipped. It also cuts at the semicolons inside BEGIN … END.
func (d dialect) statements(sql string) iter.Seq2[int, string] {
	return func(yield func(int, string) bool) {
		for at := 0; at < len(sql); {
			if n := d.space(sql[at:]); n > 0 {
				at += n
				continue
			}
			if strings.HasPrefix(sql[at:], "--") { // MySQL wants a space, but Drizzle and Liquibase write none
				at += through(sql[at:], "\n")
				continue
			}
			start := at
			at += d.statement(sql[at:])
			if !yield(start, sql[start:at]) {
				return
			}
			if d == postgreSQL && copyIn().MatchString(sql[start:at]) {
				at += through(sql[at:], "\n\\.")
			}
		}
	}
}

// statement is the length of the statement at the start of a text. A command of psql, such as \gexec, ends it too.
func (d dialect) statement(text string) int {
	for at := 0; at < len(text); at += d.token(text[at:]) {
		switch {
		case text[at] == ';':
			return at + 1
		case text[at] == '\\' && (at == 0 || d == postgreSQL):
			return at + through(text[at:], "\n")
		}
	}
	return len(text)
}

// through is the length of a text up to and including end; all of it if it has none.
func through(text, end string) int {
	if i := strings.Index(text, end); i >= 0 {
		return i + len(end)
	}
	return len(text)
}

// space is the length of the white space or comment at the start of a text.
func (d dialect) space(text string) int {
	starts := func(prefix string) bool { return strings.HasPrefix(text, prefix) }
	switch {
	case text[0] <= ' ':
		return 1
	case starts("--") && (d == postgreSQL || len(text) == 2 || text[2] <= ' '), d == mySQL && starts("#"):
		return through(text, "\n")
	case !starts("/*"), d == mySQL && (starts("/*!") || starts("/*M!")): // MySQL runs these comments
		return 0
	case d == mySQL:
		return 2 + through(text[2:], "*/")
	}
	for at, depth := 0, 0; at+1 < len(text); at++ { // PostgreSQL's comments nest
		switch text[at : at+2] {
		case "/*":
			at, depth = at+1, depth+1
		case "*/":
			if at, depth = at+1, depth-1; depth == 0 {
				return at + 1
			}
		}
	}
	return len(text)
}

// token is the length of the comment, quoted text, word or character at the start of a text.
func (d dialect) token(text string) int {
	switch c := text[0]; {
	case c == '\'', c == '"', c == '`' && d == mySQL:
		return quoted(text, d == mySQL && c != '`')
	case strings.HasPrefix(text, "E'"), strings.HasPrefix(text, "e'"):
		return 1 + quoted(text[1:], true)
	case c == '$' && d == postgreSQL:
		if tag := dollarQuote().FindString(text); tag != "" {
			return len(tag) + through(text[len(tag):], tag)
		}
	}
	inWord := func(r rune) bool { return r == '_' || r == '$' || unicode.IsLetter(r) || unicode.IsDigit(r) }
	return max(1, d.space(text), len(text)-len(strings.TrimLeftFunc(text, inWord)))
}

func quoted(text string, backslashEscapes bool) int {
	for at := 1; at < len(text); at++ {
		switch {
		case text[at] == '\\' && backslashEscapes, text[at] == text[0] && strings.HasPrefix(text[at+1:], text[:1]):
			at++
		case text[at] == text[0]:
			return at + 1
		}
	}
	return len(text)
}

// rewrite replaces each statement by what change returns for it.
func (d dialect) rewrite(sql string, change func(statement string) string) string {
	var out strings.Builder
	end := 0
	for at, statement := range d.statements(sql) {
		out.WriteString(sql[end:at])
		out.WriteString(change(statement))
		end = at + len(statement)
	}
	out.WriteString(sql[end:])
	return out.String()
}

// find returns the offset of the first statement that matches; -1 if none does.
func (d dialect) find(sql string, pattern *regexp.Regexp) int {
	for at, statement := range d.statements(sql) {
		if pattern.MatchString(statement) {
			return at
		}
	}
	return -1
}

// names returns the databases that the statements of a script name in the group of a pattern, each once.
func (d dialect) names(s Script, pattern *regexp.Regexp) (names []string) {
	for _, statement := range d.statements(s.SQL) {
		if name := d.name(statement, pattern); name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// name is the group of a pattern as the catalog spells it; "" if the statement does not match.
func (d dialect) name(statement string, pattern *regexp.Regexp) string {
	m := pattern.FindStringSubmatch(statement)
	switch {
	case m == nil:
		return ""
	case d == postgreSQL && !strings.HasPrefix(m[1], `"`):
		return strings.ToLower(m[1])
	}
	return strings.Trim(m[1], "\"`")
}

// secondDatabase is the error for a script that switches to a further database.
func (d dialect) secondDatabase(s Script, switches *regexp.Regexp, name string) error {
	err := errors.New("a second database begins here; keep only the one of the service")
	for at, statement := range d.statements(s.SQL) {
		if d.name(statement, switches) == name {
			return s.errorAt(s.lineAt(at), err)
		}
	}
	return s.errorAt(0, err)
}
