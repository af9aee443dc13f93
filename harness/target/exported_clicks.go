package target

import (
	"cmp"
	"os"
	"path/filepath"
	"strings"
)

// ExportedClicks names the file with the exported clicks of a target file: ci.clicks.json for ci.yaml.
func ExportedClicks(targetFile string) string {
	return strings.TrimSuffix(targetFile, filepath.Ext(targetFile)) + ".clicks.json"
}

// RunsAsInClone reports whether a target plays exported clicks without --data. It must then do without the development
// data, so that it tests the same on each machine.
func RunsAsInClone(t Target) bool {
	if !t.Listen || len(t.Data) > 0 {
		return false
	}
	_, err := os.Stat(ExportedClicks(cmp.Or(t.origin, t.file)))
	return err == nil
}
