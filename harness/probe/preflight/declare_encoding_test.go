package preflight

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"

	"github.com/idemstorm/idemstorm/harness/facts/result"
)

func TestAnEditedTargetFileKeepsItsEncoding(t *testing.T) {
	const before = "# Zoë\r\nversion: 6\r\nstart: {command: [sh]}\r\nrequest: {path: /}\r\n"
	for _, e := range []encoding.Encoding{
		unicode.UTF8, unicode.UTF8BOM, unicode.UTF16(unicode.LittleEndian, unicode.UseBOM),
		unicode.UTF16(unicode.BigEndian, unicode.UseBOM),
	} {
		file := filepath.Join(t.TempDir(), "idemstorm.yaml")
		data, _ := e.NewEncoder().Bytes([]byte(before))
		err := errors.Join(os.WriteFile(file, data, 0o600), Declare(file, result.Fix{Field: "once", Value: "orders", List: true}))
		got, _ := os.ReadFile(file)
		want, _ := e.NewEncoder().String(before + "once: [orders]\r\n")
		if err != nil || string(got) != want {
			t.Errorf("%v: got %q, %v", e, got, err)
		}
	}
}
