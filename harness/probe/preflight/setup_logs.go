package preflight

import (
	"errors"
	"os"
	"path/filepath"
	"strconv"

	"github.com/idemstorm/idemstorm/harness/base/redact"
	"github.com/idemstorm/idemstorm/harness/target"
)

// NewLogFolder makes a folder for the logs of one start below that of a test: setup/1, setup/2 and so on.
func NewLogFolder(out string) (string, error) {
	all := filepath.Join(out, "setup")
	err := os.MkdirAll(all, 0o755)
	if err != nil {
		return "", err
	}
	for n := 1; ; n++ {
		dir := filepath.Join(all, strconv.Itoa(n))
		err := os.Mkdir(dir, 0o755)
		if !errors.Is(err, os.ErrExist) {
			return dir, err
		}
	}
}

// KeepLogs copies the logs of a failed start into a new such folder, before the next start replaces them.
func KeepLogs(t target.Target, from, out string) (dir string, _ error) {
	dir, err := NewLogFolder(out)
	if err != nil {
		return "", err
	}
	return dir, redact.CopyLogs(t.Redactor(), from, dir)
}
