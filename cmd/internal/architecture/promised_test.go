package architecture

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/idemstorm/idemstorm/cmd/internal/testcache"
)

// The manual shows four Go packages. A program that uses them as d562e7f3 had them must compile.
func TestAProgramOfAnotherModuleCompiles(t *testing.T) {
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := errors.Join(testcache.DependOnCode(root), os.CopyFS(dir, os.DirFS("testdata/outside"))); err != nil {
		t.Fatal(err)
	}
	// Unlike a replace directive, a workspace reuses the compiled packages. go list compiles and does not link.
	for _, args := range [][]string{{"mod", "init", "example.com/outside"}, {"work", "init", ".", root}, {"list", "-export", "."}} {
		cmd := exec.CommandContext(t.Context(), "go", args...)
		cmd.Dir = dir
		cmd.Env = append(cmd.Environ(), "GOWORK=")
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("go %v: %v\n%s", args, err, out)
		}
	}
}
