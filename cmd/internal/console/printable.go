package console

import (
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"
	"sync/atomic"
	"unicode/utf8"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/target"
)

// LoadedTarget is the target of this process. Any error may quote one of its secrets.
var LoadedTarget atomic.Pointer[target.Target]

// Printable returns a text without secrets and control characters.
func Printable(text string) string {
	var t target.Target
	if loaded := LoadedTarget.Load(); loaded != nil {
		t = *loaded
	}
	return control.ReplaceAllStringFunc(strings.ToValidUTF8(service.Redact(t, text), "\uFFFD"), spellControl)
}

var (
	// control matches the characters that move the cursor, begin a terminal's command, or turn the direction of a line.
	control        = regexp.MustCompile(`[\x00-\x08\x0b-\x1f\x7f-\x{9f}\x{202a}-\x{202e}\x{2066}-\x{2069}]`)
	controlOrStyle = regexp.MustCompile(`\x1b\[[0-9;]*m|` + control.String())
)

// spellControl writes a character as JSON does, so that the output of --json keeps its meaning. It keeps a style.
func spellControl(s string) string {
	if r, size := utf8.DecodeRuneInString(s); size == len(s) {
		return fmt.Sprintf(`\u%04x`, r)
	}
	return s
}

// screen is standard output. Of all control sequences, it passes on only colours, and only if reports use them.
type screen struct {
	io.Writer
	colours bool
}

// Columns lets the drawing of a schedule fit the terminal.
func (screen) Columns() int { return Terminal().Width }

func (s screen) Write(p []byte) (int, error) {
	escaped := control
	if s.colours {
		escaped = controlOrStyle
	}
	if _, err := io.WriteString(s.Writer, escaped.ReplaceAllStringFunc(string(p), spellControl)); err != nil {
		return 0, err
	}
	return len(p), nil
}

// Stdout returns the writer for the results of a command.
func Stdout() io.Writer { return screen{Pulse.Follow(os.Stdout), Terminal().Color} }

// OneLine returns the printable text of an error without line breaks.
func OneLine(err error) string { return strings.Join(strings.Fields(Printable(err.Error())), " ") }
