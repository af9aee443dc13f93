package main

import (
	"fmt"
	"io"
	"regexp"
	"strings"
	"sync/atomic"
	"unicode/utf8"

	"github.com/idemstorm/idemstorm/harness"
	"github.com/idemstorm/idemstorm/harness/target"
)

// loadedTarget is the target of this process. Any error may quote one of its secrets.
var loadedTarget atomic.Pointer[target.Target]

// printable returns a text without secrets and control characters.
func printable(text string) string {
	var t target.Target
	if loaded := loadedTarget.Load(); loaded != nil {
		t = *loaded
	}
	return control.ReplaceAllStringFunc(strings.ToValidUTF8(harness.Redact(t, text), "\uFFFD"), spellControl)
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
func (screen) Columns() int { return terminal().Width }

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
