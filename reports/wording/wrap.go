package wording

import (
	"strings"
	"unicode/utf8"
)

// ShellWord quotes a word that a shell would change.
func ShellWord(s string) string {
	if s != "" && !strings.ContainsAny(s, " \t\n'\"$`\\&|;<>()*?[]{}#~!") {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}

func WrapCommand(text string, width int) []string {
	lines := pack(ShellWords(text), width-2)
	for i := range len(lines) - 1 {
		lines[i] += ` \`
	}
	return lines
}

// Wrap breaks text at spaces into lines of at most width runes; a longer word is broken within.
func Wrap(text string, width int) []string {
	width = max(width, 8)
	var words []string
	for _, w := range strings.Fields(text) {
		for utf8.RuneCountInString(w) > width {
			r := []rune(w)
			words = append(words, string(r[:width]))
			w = string(r[width:])
		}
		words = append(words, w)
	}
	return pack(words, width)
}

// pack fills lines with words; a word is never broken.
func pack(words []string, width int) []string {
	lines := []string{""}
	for _, w := range words {
		last := &lines[len(lines)-1]
		switch {
		case *last == "":
			*last = w
		case utf8.RuneCountInString(*last)+1+utf8.RuneCountInString(w) <= width:
			*last += " " + w
		default:
			lines = append(lines, w)
		}
	}
	return lines
}

// ShellWords splits a command line at the spaces that separate arguments.
func ShellWords(s string) []string {
	var words []string
	quote, escaped, start := rune(0), false, 0
	for i, r := range s {
		switch {
		case escaped:
			escaped = false
		case r == '\\' && quote != '\'':
			escaped = true
		case quote != 0:
			if r == quote {
				quote = 0
			}
		case r == '\'' || r == '"':
			quote = r
		case r == ' ':
			if i > start {
				words = append(words, s[start:i])
			}
			start = i + 1
		}
	}
	if start < len(s) {
		words = append(words, s[start:])
	}
	return words
}

// WrapLines breaks text at spaces; what does not fit into the lines is cut, and shown as cut.
func WrapLines(text string, width, lines int) []string {
	out := Wrap(text, width)
	if len(out) > lines {
		out = out[:lines]
		last := []rune(out[lines-1])
		out[lines-1] = string(last[:min(len(last), width-2)]) + " …"
	}
	return out
}
