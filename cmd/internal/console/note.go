package console

import (
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"

	"github.com/charmbracelet/x/ansi"
	"golang.org/x/term"

	"github.com/idemstorm/idemstorm/reports/terminal"
)

// WriteNote writes a remark to w, which leads to a file. A log keeps it in one line, which can be searched for.
func WriteNote(w io.Writer, to *os.File, text string) {
	text = Printable(text)
	if width := terminal.DetectTerminal(to, os.Getenv).Width; width > 0 && term.IsTerminal(int(to.Fd())) {
		text = wrapNote(text, width)
	}
	fmt.Fprintln(w, text)
}

// rowLabel matches the first column of a row in a block, such as "  Server   ".
var rowLabel = regexp.MustCompile(`^  \w*  +`)

// wrapNote breaks lines between words. A long path stays whole, and so does a command, so that both can be copied.
func wrapNote(text string, width int) string {
	var lines []string
	for paragraph := range strings.SplitSeq(text, "\n") {
		prose, arguments, hasCommand := strings.Cut(paragraph, " idemstorm ")
		words := strings.Split(prose, " ")
		if hasCommand {
			words = append(words, "idemstorm "+arguments)
		}
		line, indent := words[0], strings.Repeat(" ", max(1, len(rowLabel.FindString(prose))-1))
		for _, word := range words[1:] {
			if ansi.StringWidth(line+" "+word) > width {
				lines = append(lines, line)
				line = indent
			}
			line += " " + word
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "\n")
}

// Warn writes a warning to standard error.
func Warn(text string) { WriteNote(os.Stderr, os.Stderr, "idemstorm: warning: "+text) }
