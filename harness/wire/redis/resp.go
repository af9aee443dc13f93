package rediswire

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"strconv"
	"strings"
)

const (
	// maxCommand is the largest command that is kept until it is complete (bytes). Redis allows 512 MB for one argument.
	maxCommand = 256 << 20
	// maxLine is the longest line that Redis reads in a command (bytes). An argument may have any line ends.
	maxLine = 64 << 10
	// maxArgs and maxDepth bound what a header may announce.
	maxArgs  = 1 << 20
	maxDepth = 10_000 // a script may return a table that contains itself; then Lua's stack ends it at 8,000
)

// errUnknown says that a stream is no RESP.
var errUnknown = errors.New("rediswire: the stream is not in the Redis protocol")

// readLine appends a line with its end to raw, and returns it without the end. most bounds its length.
func readLine(r *bufio.Reader, raw []byte, most int) (line, all []byte, err error) {
	start := len(raw)
	for {
		part, err := r.ReadSlice('\n')
		raw = append(raw, part...)
		switch {
		case errors.Is(err, bufio.ErrBufferFull) && len(raw)-start < most:
			continue
		case errors.Is(err, bufio.ErrBufferFull):
			return nil, raw, errUnknown
		case err != nil:
			return nil, raw, err
		}
		return bytes.TrimSuffix(raw[start:len(raw)-1], []byte("\r")), raw, nil
	}
}

// readBytes appends n bytes and a line's end to raw. Its memory grows with the bytes that arrive, not with n.
func readBytes(r *bufio.Reader, raw []byte, n int) ([]byte, error) {
	for left := n + 2; left > 0; {
		part := min(left, 1<<16)
		at := len(raw)
		raw = append(raw, make([]byte, part)...)
		got, err := io.ReadFull(r, raw[at:])
		if err != nil {
			return raw[:at+got], err
		}
		left -= part
	}
	return raw, nil
}

// count reads the number of a header. Null is -1.
func count(line []byte, most int) (int, error) {
	n, err := strconv.Atoi(string(line[1:]))
	if err != nil || n < -1 || n > most {
		return 0, errUnknown
	}
	return n, nil
}

// readCommand reads a command: an array of strings, or a line of words as people type them. It returns all bytes that it has taken, also with an error.
func readCommand(r *bufio.Reader) (args []string, raw []byte, err error) {
	line, raw, err := readLine(r, nil, maxLine)
	if err != nil {
		return nil, raw, err
	}
	if !bytes.HasPrefix(line, []byte("*")) {
		return strings.Fields(string(line)), raw, nil
	}
	n, err := count(line, maxArgs)
	if err != nil {
		return nil, raw, err
	}
	type span struct{ from, to int }
	spans := make([]span, 0, min(max(n, 0), 16)) // it grows with the arguments that arrive
	for range n {
		if line, raw, err = readLine(r, raw, maxLine); err != nil {
			return nil, raw, err
		}
		if !bytes.HasPrefix(line, []byte("$")) {
			return nil, raw, errUnknown
		}
		size, err := count(line, maxCommand-len(raw))
		if err != nil || size < 0 {
			return nil, raw, errUnknown
		}
		from := len(raw)
		if raw, err = readBytes(r, raw, size); err != nil {
			return nil, raw, err
		}
		spans = append(spans, span{from, from + size})
	}
	text := string(raw)
	for _, s := range spans {
		args = append(args, text[s.from:s.to])
	}
	return args, raw, nil
}

// readReply appends one reply to raw, however it is nested.
func readReply(r *bufio.Reader, raw []byte, depth int) ([]byte, error) {
	line, raw, err := readLine(r, raw, maxCommand)
	if err != nil {
		return raw, err
	}
	if len(line) == 0 || depth > maxDepth {
		return raw, errUnknown
	}
	switch line[0] {
	case '+', '-', ':', '_', '#', ',', '(':
		return raw, nil
	case '$', '=', '!':
		n, err := count(line, 1<<30)
		if err != nil || n < 0 {
			return raw, err
		}
		return readBytes(r, raw, n)
	}
	n, err := count(line, 1<<30)
	if err != nil {
		return raw, err
	}
	switch line[0] {
	case '*', '~', '>':
	case '%':
		n *= 2
	case '|': // attributes come before the reply that they describe
		n = 2*n + 1
	default:
		return raw, errUnknown
	}
	for range n {
		if raw, err = readReply(r, raw, depth+1); err != nil {
			return raw, err
		}
	}
	return raw, nil
}

// shown is how much of a value people see.
const shown = 60

// describe writes a reply as redis-cli does, shortened.
func describe(raw []byte) string {
	if string(raw) == "+OK\r\n" { // the commonest reply needs no copy
		return "OK"
	}
	line, rest, _ := strings.Cut(string(raw[:min(len(raw), 4*shown)]), "\r\n")
	if line == "" {
		return ""
	}
	switch line[0] {
	case '+', ',', '(':
		return line[1:]
	case '-':
		return "(error) " + line[1:]
	case ':':
		return "(integer) " + line[1:]
	case '#':
		return map[string]string{"#t": "(true)", "#f": "(false)"}[line]
	case '_':
		return "(nil)"
	case '$', '=', '!':
		if line[1:] == "-1" {
			return "(nil)"
		}
		text, _, _ := strings.Cut(rest, "\r\n")
		return Quote(text)
	}
	if line[1:] == "-1" {
		return "(nil)"
	}
	return "(" + line[1:] + " elements)"
}

// Quote writes a value so that it can be read as one word, and shortens it.
func Quote(value string) string {
	if len(value) > shown {
		value = value[:shown] + "…"
	}
	if value == "" || strings.ContainsFunc(value, func(c rune) bool { return c <= ' ' || c == '"' || c == '\\' || c == 0x7f || c == 0xfffd }) {
		return strconv.Quote(value)
	}
	return value
}
