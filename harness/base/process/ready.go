package process

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/charmbracelet/x/ansi"

	"github.com/idemstorm/idemstorm/harness/base/redact"
)

// ErrNotReady is wrapped by the errors of Poll.
var ErrNotReady = errors.New("the server did not become ready")

// ErrExited is wrapped beside ErrNotReady if the process has ended.
var ErrExited = errors.New("it exited")

// The time between two calls of Poll grows, so that asking does not slow down a server that starts slowly.
const (
	pollFirst = 2 * time.Millisecond
	pollLast  = 25 * time.Millisecond
)

// Poll calls ok until it returns true, the process has exited, or ctx ends.
func Poll(ctx context.Context, exited <-chan struct{}, ok func() bool) error {
	for wait := pollFirst; !ok(); wait = min(wait+wait/8, pollLast) {
		select {
		case <-time.After(wait):
		case <-exited:
			return fmt.Errorf("%w: %w", ErrNotReady, ErrExited)
		case <-ctx.Done():
			return fmt.Errorf("%w: %w", ErrNotReady, ctx.Err())
		}
	}
	return nil
}

// End shows the end of a log file in one line, for an error message.
func End(path string) string {
	lines, err := LastLines(path, 4) // make, npm and go run each add a line of their own
	switch {
	case err != nil:
		return "its log cannot be read: " + err.Error()
	case len(lines) == 0:
		return path + " is empty"
	}
	return path + " ends with: " + strings.Join(lines, " / ")
}

// longestTail is the part of a log that is read for its last lines, in bytes.
const longestTail = 64 << 10

// longestTrace is the number of lines that may stand after an error.
const longestTrace = 200

// errorLine begins or ends the report of a crash, in most languages. Ruby writes the kind of the error last, in parentheses. Node.js also names an event 'error'.
var errorLine = regexp.MustCompile(`(?i)(^|[^'"\w])(panic|fatal|\w*error|\w*exception)\b.*:|: .*\([\w:]*(error|exception)\)$`)

// detailLine matches what follows an error, and may have such a word too: a frame of its stack, in Node.js, Java, .NET,
// Python, Ruby, PHP or Go, and a member of the printed object that has no message.
var detailLine = regexp.MustCompile(`^\s+(at |from \S+:\d|File "|/\S+:\d)|^#\d+ |^\s+\w+: (true|false|null|undefined|\d+|\[\w*\]),?$`)

func reportsError(line string) bool {
	return errorLine.MatchString(line) && !detailLine.MatchString(line)
}

// LastError is the index of the last line that reports an error; -1 for none.
func LastError(lines []string) int {
	for i, line := range slices.Backward(lines) {
		if reportsError(line) {
			return i
		}
	}
	return -1
}

// frameLine matches a frame of a stack trace.
var frameLine = regexp.MustCompile(`(?m)^\s+(at .*:\d|from \S+:\d|File ".*", line \d|/\S+:\d)|^#\d+ /|^\S+\.rb:\d+:in `)

// Crash is the last error of a text that has a stack trace; "" for none.
func Crash(text string) string {
	lines := Tail(text, longestTrace)
	at := LastError(lines)
	if at < 0 || !slices.ContainsFunc(lines, frameLine.MatchString) {
		return ""
	}
	return strings.TrimSpace(lines[at])
}

// LastLines are the last lines of a log file that are not empty. If an error stands before a long trace, they begin with the error.
func LastLines(path string, n int) ([]string, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	size, err := file.Seek(0, io.SeekEnd)
	if err != nil {
		return nil, err
	}
	data := make([]byte, min(size, longestTail))
	if _, err := file.ReadAt(data, size-int64(len(data))); err != nil {
		return nil, err
	}
	return Tail(string(data), n), nil
}

// Tail is LastLines of a text. Errors and reports quote these lines, so they lack the credentials of the service.
func Tail(text string, n int) []string {
	lines := slices.DeleteFunc(strings.Split(redact.Output(ansi.Strip(text)), "\n"), func(line string) bool { return strings.TrimSpace(line) == "" })
	from := max(0, len(lines)-n)
	if n > 1 && !slices.ContainsFunc(lines[from:], reportsError) {
		for i := from - 1; i >= max(0, len(lines)-longestTrace); i-- {
			if reportsError(lines[i]) {
				from = i
				break
			}
		}
	}
	return lines[from:min(len(lines), from+n)]
}
