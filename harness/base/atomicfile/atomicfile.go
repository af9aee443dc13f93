// Package atomicfile writes files completely or not at all, so that no result of an interrupted run looks finished.
package atomicfile

import (
	"encoding/json"
	"fmt"
	"io"
	"path/filepath"

	"github.com/google/renameio/v2"
)

// Write calls write with a temporary file in the same folder, and renames that to path. After an error, path is unchanged.
func Write(path string, write func(io.Writer) error) error {
	f, err := renameio.NewPendingFile(path, renameio.WithTempDir(filepath.Dir(path)), renameio.WithStaticPermissions(0o644))
	if err == nil {
		defer f.Cleanup()
		if err = write(f); err == nil {
			err = f.CloseAtomicallyReplace()
		}
	}
	if err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	return nil
}

// WriteJSON writes v as JSON without HTML escapes. indent is the indentation of one level; "" writes one line.
func WriteJSON(path string, v any, indent string) error {
	return Write(path, func(w io.Writer) error {
		e := json.NewEncoder(w)
		e.SetEscapeHTML(false)
		e.SetIndent("", indent)
		return e.Encode(v)
	})
}
