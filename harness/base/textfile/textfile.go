// Package textfile reads the files that people write, in the encodings that their editors and shells save.
package textfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Limit is the size of the largest file of a kind, in bytes.
type Limit int64

// The limits that harness/limits.md states.
const (
	Settings Limit = 256 << 10 // target files, scenarios, lists of services and env files
	Body     Limit = 32 << 20
	OpenAPI  Limit = 32 << 20
	Schema   Limit = 256 << 20 // all files of one schema together
)

// Check refuses a size above the limit.
func (l Limit) Check(size int64) error {
	if size <= int64(l) {
		return nil
	}
	shown := fmt.Sprintf("%d MiB", l>>20)
	if l < 1<<20 {
		shown = fmt.Sprintf("%d KiB", l>>10)
	}
	return fmt.Errorf("larger than the limit of %s; check the path, or shorten the file (idemstorm help files)", shown)
}

// Read returns the bytes of a file. It does not read past the limit.
func Read(path string, limit Limit) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	var data bytes.Buffer
	if info.Size() <= int64(limit) {
		data.Grow(int(info.Size()) + bytes.MinRead)
		if _, err := data.ReadFrom(io.LimitReader(f, int64(limit)+1)); err != nil { // a pipe has no size
			return nil, err
		}
	}
	if err := limit.Check(max(info.Size(), int64(data.Len()))); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return data.Bytes(), nil
}

const byteOrderMark = "\uFEFF"

var errNoText = errors.New("the file is binary, or damaged UTF-16 or UTF-32; save it as UTF-8 text")

// Decode converts UTF-16 with a byte order mark to UTF-8, and removes such marks. Other bytes stay as they are.
func Decode(data []byte) ([]byte, error) {
	text, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), data)
	if isDamaged := encodingOf(data) != nil && bytes.ContainsAny(text, "\x00\uFFFD"); err != nil || isDamaged {
		return nil, errNoText
	}
	return bytes.TrimLeft(text, byteOrderMark), nil
}

// encodingOf is the UTF-16 that the byte order mark of a file names; nil for none.
func encodingOf(data []byte) encoding.Encoding {
	switch string(data[:min(len(data), 2)]) {
	case "\xff\xfe":
		return unicode.UTF16(unicode.LittleEndian, unicode.UseBOM)
	case "\xfe\xff":
		return unicode.UTF16(unicode.BigEndian, unicode.UseBOM)
	}
	return nil
}

// Text is Decode for a file of lines. Every line of the result ends with a line feed alone.
func Text(data []byte) (string, error) {
	data, err := Decode(data)
	if err != nil || bytes.IndexByte(data, 0) >= 0 {
		return "", errNoText
	}
	text := strings.TrimSuffix(string(data), "\x1a") // Ctrl-Z ends DOS files
	return strings.ReplaceAll(strings.ReplaceAll(text, "\r\n", "\n"), "\r", "\n"), nil
}

// CheckUTF8 names the first line of a text that is not UTF-8.
func CheckUTF8(text string) error {
	number := 0
	for line := range strings.Lines(text) {
		if number++; !utf8.ValidString(line) {
			return fmt.Errorf("line %d is not UTF-8; save the file as UTF-8", number)
		}
	}
	return nil
}
