package stacks

import (
	"regexp"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/redact"
)

const (
	longestChain   = 30  // lines
	longestExcerpt = 120 // no further line is added beyond so many bytes
)

var (
	continuation = regexp.MustCompile(`^\s*(\.\w|[}\]]*\))`)
	callback     = regexp.MustCompile(`=>|\bfunction\b`)
	noCode       = regexp.MustCompile(`^\s*(//|#|/?\*|$)`)
	opening      = regexp.MustCompile("([(\\[,.`]|\\(\\{|\"\"\")\\s*$")
)

// excerpt returns the number and the text of the call at a line. A runtime names the last line of a chain, such as
// .returning('*'), and the reader needs its beginning.
func excerpt(lines []string, number int) (first int, text string) {
	begin := beginOfChain(lines, number-1)
	text = strings.TrimSpace(lines[begin])
	isOpen := opening.MatchString(lines[number-1])
	for at := begin + 1; at < len(lines) && len(text) < longestExcerpt && len(lines[at]) <= longestLine; at++ {
		isArgument := isOpen && (indent(lines[at]) > indent(lines[begin]) || continuation.MatchString(lines[at]))
		if at >= number && !isArgument {
			break
		}
		next := strings.TrimSpace(lines[at])
		switch {
		case noCode.MatchString(next):
		case strings.ContainsAny(next[:1], ".)"), strings.HasSuffix(text, "."), strings.HasSuffix(text, "("):
			text += next
		default:
			text += " " + next
		}
	}
	return begin + 1, redact.Code(text)
}

// beginOfChain takes and returns an index of lines.
func beginOfChain(lines []string, last int) int {
	if callback.MatchString(lines[last]) { // as in .then(() => save(order))
		return last
	}
	begin := last
	for at := last - 1; at >= max(last-longestChain, 0); at-- {
		if noCode.MatchString(lines[at]) || indent(lines[at]) > indent(lines[begin]) {
			continue
		}
		if !continuation.MatchString(lines[begin]) && !strings.HasSuffix(strings.TrimSpace(lines[at]), ").") {
			break
		}
		begin = at
	}
	return begin
}

func indent(line string) int { return len(line) - len(strings.TrimLeft(line, " \t")) }
