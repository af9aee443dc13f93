package redact

import (
	"regexp"
	"strings"
)

// A result finds a credential by its name or by its known value. The argument in connect("4f9a…") has neither, so the
// texts in quoted source code are judged by their look.

const omitted = "…"

var (
	// textInCode matches a string literal, which the end of the excerpt may cut off, or a comment.
	textInCode = regexp.MustCompile(`"(?:[^"\\]|\\.)*"?|'(?:[^'\\]|\\.)*'?|\x60[^\x60]*\x60?|(?://|/\*|# ).*`)
	// address has the groups scheme, user with password, host, and all that follows the host.
	address = regexp.MustCompile(`(\w://)([^\s/"'\x60]*@)?([^\s/?#"'\x60]*)([^\s"'\x60]*)`)
	// pathLiteral matches the beginning of a literal that continues a URL, such as '/hooks/…' or `${base}?key=…`.
	pathLiteral = regexp.MustCompile(`^["'\x60](?:\$?\{[^}]*\})?[/?&][^\s"'\x60]*`)
	// partOfAddress matches a segment of a path, or a name or a value of a query.
	partOfAddress = regexp.MustCompile(`[^/?#&;="'\x60]+=?`)
	wordInText    = regexp.MustCompile(`[\w+=~-]{8,}`)
	oneWord       = regexp.MustCompile(`^["'\x60][^\s"'\x60{}]{8,}["'\x60]$`)
	longKey       = regexp.MustCompile(`^.\w[\w+/=.-]{19,}.$`)
	onlyOrdinary  = regexp.MustCompile(`^` + word + `$`)
)

// Code replaces what looks like a key, a token or a password in a line of source code with "…".
func Code(line string) string {
	return textInCode.ReplaceAllStringFunc(line, func(text string) string {
		if oneWord.MatchString(text) && !strings.Contains(text, "://") && isKeyOrPassword(text) {
			return text[:1] + omitted + text[len(text)-1:]
		}
		text = address.ReplaceAllStringFunc(text, withoutCredentials)
		text = pathLiteral.ReplaceAllStringFunc(text, withPlainParts)
		return wordInText.ReplaceAllStringFunc(text, func(word string) string {
			if looksDrawn(word) {
				return omitted
			}
			return word
		})
	})
}

// isKeyOrPassword takes a literal of one word with its quotation marks, such as 'Open-sesame-42'.
func isKeyOrPassword(literal string) bool {
	hasBothCases := literal != strings.ToLower(literal) && literal != strings.ToUpper(literal)
	return hasDigit(literal) && (longKey.MatchString(literal) || hasBothCases && literal[1] != '/')
}

func hasDigit(text string) bool { return strings.ContainsAny(text, "0123456789") }

// withoutCredentials hides the log-in of a URL, and the parts of its path and query that are no ordinary words.
func withoutCredentials(url string) string {
	m := address.FindStringSubmatch(url)
	scheme, login, host, rest := m[1], m[2], m[3], m[4]
	if login != "" {
		login = omitted + "@"
	}
	return scheme + login + host + withPlainParts(rest)
}

// withPlainParts takes a path with its query.
func withPlainParts(path string) string {
	return partOfAddress.ReplaceAllStringFunc(path, func(part string) string {
		isCode := strings.ContainsAny(part, "{}") // as in ${order.id}
		isName := strings.HasSuffix(part, "=") && !hasDigit(part)
		if isCode || isName || len(Configured(part)) == 0 {
			return part
		}
		return omitted
	})
}

// looksDrawn is true for a word with a run of letters and digits that no person has made up. order_items_2024 has none.
func looksDrawn(word string) bool {
	const mixed, lettersOnly = 12, 16 // the shortest such runs
	for from, to := range words(word, "") {
		run := word[from:to]
		if len(run) >= mixed && hasDigit(run) || len(run) >= lettersOnly && !onlyOrdinary.MatchString(run) {
			return true
		}
	}
	return generated.MatchString(word)
}
