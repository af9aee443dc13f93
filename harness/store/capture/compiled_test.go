package capture

import (
	"os"
	"os/exec"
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

func TestARewindLeavesAProgramThatRuns(t *testing.T) {
	dir := t.TempDir()
	program := filepath.Join(dir, "sleep")
	if err := os.WriteFile(program, []byte("the first build"), 0o700); err != nil {
		t.Fatal(err)
	}
	saved, err := PlainFiles{In: Folder{Path: dir, Writable: dir}}.Checkpoint(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command("cp", "/bin/sleep", program).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	server := exec.Command(program, "600")
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	_, err = saved.Rewind(t.Context())
	_ = server.Process.Kill()
	_ = server.Wait()
	if err != nil {
		t.Error(err)
	}
}
