package specfile

import (
	"regexp"
	"strings"
)

// simpleWord is a word of a command line in which a shell would only remove the quotes.
const simpleWord = `(?:\{\{[\w ]+\}\}|[\pL\pN_@%+=:,./-]|'[^']*'|"[^"$\\` + "`" + `]*")+`

var (
	word          = regexp.MustCompile(simpleWord)
	simpleCommand = regexp.MustCompile(`^(?:` + simpleWord + `[ \t]*)*$`)
	shellPrefix   = regexp.MustCompile(`^(?:\w+=|exec\s)`)
	quotes        = regexp.MustCompile(`'([^']*)'|"([^"]*)"`)
)

// commandWords turns a command line into a program and its arguments. Only a line that needs a shell gets one, since a
// shell would stand between the service and its signals.
func commandWords(line string) (words []string) {
	line = strings.TrimSpace(line)
	if !simpleCommand.MatchString(line) || shellPrefix.MatchString(line) {
		return []string{"sh", "-c", line}
	}
	for _, w := range word.FindAllString(line, -1) {
		words = append(words, quotes.ReplaceAllString(w, "$1$2"))
	}
	return words
}
