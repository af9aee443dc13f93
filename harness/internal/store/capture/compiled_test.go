package capture

import (
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"
)

func TestARewindLeavesWhatADevelopmentServerHasCompiled(t *testing.T) {
	dir := t.TempDir()
	folder := Folder{Path: dir, Writable: dir}
	before := folder.List()
	saved, err := PlainFiles{In: folder}.Checkpoint(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if err := os.CopyFS(dir, fstest.MapFS{".next/route.js": {}, "uploads/photo": {}}); err != nil {
		t.Fatal(err)
	}
	if _, err := saved.Rewind(t.Context()); err != nil {
		t.Fatal(err)
	}
	left, _ := filepath.Glob(filepath.Join(dir, "*/*"))
	if len(left) != 1 || filepath.Base(left[0]) != "route.js" || len(folder.List().Since(before)) != 1 {
		t.Errorf("the files %q are left, and %v are listed", left, folder.List().Since(before))
	}
}
