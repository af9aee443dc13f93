// Package answerlimit refuses answers that are too large or too deeply nested to be judged. It never cuts one: two
// answers may differ only after the cut.
package answerlimit

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
)

// The limits that harness/limits.md states.
const (
	Bytes  = 8 << 20 // also after decompression
	Levels = 1000    // of JSON
)

// Err is wrapped by the errors of this package.
var Err = errors.New("the answer cannot be judged")

// ErrTooLarge is the error for an answer of more than Bytes.
var ErrTooLarge = fmt.Errorf("%w: it is larger than the limit of %d MiB; test a request with a smaller answer", Err, Bytes>>20)

var errTooDeep = fmt.Errorf("%w: its JSON is nested deeper than the limit of %d levels; test a request with a flatter answer",
	Err, Levels)

// Read reads the body of an answer, and checks it. It returns no body with an error of this package.
func Read(r io.Reader) ([]byte, error) {
	body, err := io.ReadAll(io.LimitReader(r, Bytes+1))
	if err := Check(body); err != nil {
		return nil, err
	}
	return body, err
}

// Check refuses a body past a limit.
func Check(body []byte) error {
	switch {
	case len(body) <= Levels:
		return nil
	case len(body) > Bytes, inflatedSize(body) > Bytes:
		return ErrTooLarge
	case isTooDeep(body):
		return errTooDeep
	}
	return nil
}

// inflatedSize counts up to the first byte past the limit. It is 0 for a body that cannot get there.
func inflatedSize(body []byte) int64 {
	const bestRatio = 1032 // of deflate
	if len(body) < Bytes/bestRatio || !bytes.HasPrefix(body, []byte("\x1f\x8b")) {
		return 0
	}
	zip, err := gzip.NewReader(bytes.NewReader(body))
	if err != nil {
		return 0
	}
	size, _ := io.CopyN(io.Discard, zip, Bytes+1) // a damaged body ends earlier
	return size
}

func isTooDeep(body []byte) bool {
	if body = bytes.TrimSpace(body); len(body) == 0 || body[0] != '{' && body[0] != '[' {
		return false
	}
	depth, quoted := 0, false
	for at := 0; at < len(body) && depth <= Levels; at++ {
		switch c := body[at]; {
		case c == '"':
			quoted = !quoted
		case quoted && c == '\\':
			at++
		case quoted:
		case c == '{' || c == '[':
			depth++
		case c == '}' || c == ']':
			depth--
		}
	}
	return depth > Levels
}
