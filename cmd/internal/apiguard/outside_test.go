package apiguard

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// The program prints the same with release f01cea7a, in which these packages held their code.
func TestAProgramOfAnotherModuleUsesAndSetsMovedNames(t *testing.T) {
	root, err := filepath.Abs("../../..")
	check(t, err)
	dir := t.TempDir()
	check(t, os.CopyFS(dir, os.DirFS("testdata/outside")))
	goIn(t, dir, "mod", "init", "example.com/outside")
	goIn(t, dir, "work", "init", ".", root) // unlike a replace directive, a workspace reuses the compiled packages
	const want = `generic function: true
generic type: 1
error: true
contract.Profiles: false, then true
contract.Strategies: false, then true
contract.Situations: false, then true
evidence.Patterns: false, then true
fault.Kinds: false, then true
invariant.Invariants: false, then true
pgwire.Control: false, then true
target.SetupScopes: false, then true
workload.Shapes: false, then true
`
	if got := goIn(t, dir, "run", "."); got != want {
		t.Errorf("got:\n%swant:\n%s", got, want)
	}
}

func goIn(t *testing.T, dir string, args ...string) string {
	t.Helper()
	var stderr strings.Builder
	cmd := exec.CommandContext(t.Context(), "go", args...)
	cmd.Dir, cmd.Stderr = dir, &stderr
	cmd.Env = append(cmd.Environ(), "GOWORK=")
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("go %v: %v\n%s", args, err, &stderr)
	}
	return string(out)
}
