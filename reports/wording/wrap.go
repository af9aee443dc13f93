package wording

import (
	"strings"

	"github.com/charmbracelet/x/ansi"
)

func WrapCommand(text string, width int) []string {
	lines := pack(ShellWords(text), width-2)
	for i := range len(lines) - 1 {
		lines[i] += ` \`
	}
	return lines
}

// Wrap breaks text at spaces into lines of at most width columns; a longer word is broken within.
func Wrap(text string, width int) []string {
	width = max(width, 8)
	var words []string
	for _, w := range strings.Fields(text) {
		words = append(words, strings.Split(ansi.Hardwrap(w, width, false), "\n")...)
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
		case ansi.StringWidth(*last)+1+ansi.StringWidth(w) <= width:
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
		out[lines-1] = ansi.Truncate(out[lines-1], width-2, "") + " …"
	}
	return out
}
