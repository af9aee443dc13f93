package textfile

import (
	"bytes"
	"encoding/binary"
	"os"
	"strings"
	"unicode/utf16"
)

// Rewrite replaces the text of a file in place, so that its encoding, a link and the permissions stay. text is UTF-8.
func Rewrite(path, text string) error {
	old, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	encode := func(text string) []byte { return []byte(text) }
	if beginsAsUTF16(old, binary.LittleEndian) {
		encode = toUTF16(binary.LittleEndian)
	} else if beginsAsUTF16(old, binary.BigEndian) {
		encode = toUTF16(binary.BigEndian)
	}
	text = strings.TrimPrefix(text, byteOrderMark)
	if bytes.HasPrefix(old, encode(byteOrderMark)) {
		text = byteOrderMark + text
	}
	return os.WriteFile(path, encode(text), 0o600)
}

func toUTF16(order binary.AppendByteOrder) func(string) []byte {
	return func(text string) (data []byte) {
		for _, unit := range utf16.Encode([]rune(text)) {
			data = order.AppendUint16(data, unit)
		}
		return data
	}
}
