// Package textfile reads the files that people write, in the encodings that their editors and shells save.
package textfile

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// Limit is the size of the largest file of a kind, in bytes.
type Limit int64

// The limits that docs/reference/files.md states.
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

// Decode converts UTF-16 to UTF-8, and removes byte order marks. Other bytes stay as they are.
func Decode(data []byte) ([]byte, error) {
	for _, order := range []binary.ByteOrder{binary.LittleEndian, binary.BigEndian} {
		if !beginsAsUTF16(data, order) {
			continue
		}
		units := make([]uint16, len(data)/2)
		for i := range units {
			units[i] = order.Uint16(data[2*i:])
		}
		text := []byte(string(utf16.Decode(units)))
		if len(data)%2 != 0 || bytes.ContainsAny(text, "\x00\uFFFD") {
			return nil, errNoText
		}
		data = text
		break
	}
	return bytes.TrimLeft(data, byteOrderMark), nil
}

// beginsAsUTF16 looks for a byte order mark, or for two ASCII characters of two bytes each.
func beginsAsUTF16(data []byte, order binary.ByteOrder) bool {
	ascii := func(at int) bool {
		return len(data) >= at+2 && order.Uint16(data[at:]) >= '\t' && order.Uint16(data[at:]) < utf8.RuneSelf
	}
	return len(data) >= 2 && order.Uint16(data) == 0xFEFF || ascii(0) && ascii(2)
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
