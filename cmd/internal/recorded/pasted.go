package recorded

import (
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Outside quotation marks, these are what a document or another shell has made of a line.
var (
	// The mark of bash, PowerShell or cmd that continues a line, with spaces that nobody sees after it.
	continuation = regexp.MustCompile("^[\\\\`^][\\pZ\t\r]*\n")
	// The same mark of bash, after its line was joined to the next.
	joinedLine = regexp.MustCompile(`^\\ +[-'"\w]`)
	// What follows a long dash that stands for two hyphens.
	longOption = regexp.MustCompile(`^[a-z]{3}`)
	// A value that the reader of a manual must fill in. bash would take it for two redirections.
	toFillIn = regexp.MustCompile(`<[A-Za-z][\w.-]*>`)
	fillsIn  = regexp.MustCompile(`^` + toFillIn.String())
)

// straight is the quotation mark on the keyboard that an editor has replaced; 0 for any other character.
func straight(c rune) rune {
	switch {
	case strings.ContainsRune("‘’‚‛", c):
		return '\''
	case unicode.Is(unicode.Quotation_Mark, c) && c >= utf8.RuneSelf:
		return '"'
	}
	return 0
}

// asTyped undoes what web pages, editors and other shells do to a line: spaces of other kinds, typographic quotation
// marks and dashes, and their ways to continue a line. It changes nothing within plain quotation marks or a heredoc.
func asTyped(text string) string {
	var out strings.Builder
	var quote rune       // that is open
	typographic := false // it was opened by such a mark
	for at := 0; at < len(text); {
		c, size := utf8.DecodeRuneInString(text[at:])
		rest, written := text[at:], text[at:at+size]
		wordBegins := out.Len() == 0 || unicode.IsSpace(rune(out.String()[out.Len()-1]))
		switch {
		case quote == 0 && (c == '\\' || wordBegins) && continuation.MatchString(rest):
			size, written = len(continuation.FindString(rest)), "\\\n"
		case quote == 0 && wordBegins && joinedLine.MatchString(rest):
			written = ""
		case c == '\\' && quote != '\'':
			_, next := utf8.DecodeRuneInString(rest[1:])
			size, written = 1+next, rest[:1+next]
		case quote != 0:
			if typographic && straight(c) != 0 {
				c, written = straight(c), string(straight(c))
			}
			if c == quote || quote == '$' && c == '\'' {
				quote = 0
			}
		case strings.HasPrefix(rest, "<<") && !strings.HasPrefix(rest, "<<<"):
			return out.String() + rest
		case c == '#' && wordBegins:
			written, _, _ = strings.Cut(rest, "\n")
			size = len(written)
		case strings.HasPrefix(rest, "$'"): // it has escapes
			quote, typographic, size, written = '$', false, 2, "$'"
		case c == '"' || c == '\'':
			quote, typographic = c, false
		case straight(c) != 0 && (wordBegins || text[at-1] == '=' || text[at-1] == ':'):
			quote, typographic, written = straight(c), true, string(straight(c))
		case unicode.Is(unicode.Zs, c):
			written = " "
		case unicode.Is(unicode.Cf, c): // it has no width
			written = ""
		case unicode.Is(unicode.Dash, c) && c != '-' && wordBegins:
			if written = "-"; longOption.MatchString(rest[size:]) {
				written = "--"
			}
		case c == '<' && fillsIn.MatchString(rest):
			size = len(fillsIn.FindString(rest))
			written = "'" + rest[:size] + "'"
		}
		out.WriteString(written)
		at += size
	}
	return out.String()
}
