package textfile

import (
	"bytes"
	"os"
	"strings"
)

// Rewrite replaces the text of a file in place, so that its encoding, a link and the permissions stay. text is UTF-8.
func Rewrite(path, text string) error {
	old, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	text = strings.TrimPrefix(text, byteOrderMark)
	if wide := encodingOf(old); wide != nil {
		text, err = wide.NewEncoder().String(text)
	} else if bytes.HasPrefix(old, []byte(byteOrderMark)) {
		text = byteOrderMark + text
	}
	if err != nil {
		return err
	}
	return os.WriteFile(path, []byte(text), 0o600)
}
