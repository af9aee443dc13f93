package capture_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/idemstorm/idemstorm/harness/store/capture"
)

func TestFilesThatGrowAreNamedWithTheirNewText(t *testing.T) {
	root := t.TempDir()
	write := func(files map[string]string) {
		for name, text := range files {
			check(t, os.MkdirAll(filepath.Dir(filepath.Join(root, name)), 0o700))
			check(t, os.WriteFile(filepath.Join(root, name), []byte(text), 0o600))
		}
	}
	write(map[string]string{"out/a": "1\n", "log-2026-01-31": "", "same": "1", "short": "12", "db": "SQLite format 3\x00", "venv/pyvenv.cfg": ""})
	write(map[string]string{"browser/Last Version": "156"})
	folder := capture.Folder{Path: root, Without: []string{filepath.Join(root, "runs")}}
	before := folder.List()
	write(map[string]string{
		"out/a": "1\n2\n", "out/7f3a/b": "new", "short": "1", "db-wal": "pages", "log-2026-01-31": "x",
		"venv/x": "1", "browser/Default/Cookies": "1", "node_modules/x": "1", ".git/x": "1", "runs/x": "1",
	})
	want := []capture.FileChange{
		{Table: "file *"},
		{Table: "file log-*", Grew: true, Appended: "x"},
		{Table: "file out/*", Grew: true, Appended: "new"},
		{Table: "file out/a", Grew: true, Appended: "2\n"},
		{Table: "file short"},
	}
	if diff := cmp.Diff(want, folder.List().Since(before)); diff != "" {
		t.Errorf("changes (-want +got):\n%s", diff)
	}
}
