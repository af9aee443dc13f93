//go:build live

package scripts_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// The second set does what a variable says.
const fakeSets = `
a c:
	@echo "<$@$(ONLY)>"; test -d "$$VERDICTS_PASSED"
b:
	@echo "<b>"; eval "$$B"
`

func TestVerdictsGoOnWhereTheyStopped(t *testing.T) {
	script, err := filepath.Abs("verdicts")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "Makefile"), []byte(fakeSets), 0o644); err != nil {
		t.Fatal(err)
	}
	const clone, all = "git init -q; echo runs > .gitignore; git add .", "<a><b><c>"
	for _, step := range []struct {
		name, before, b, ran, shows string
		exit                        int
	}{
		{"no clone", "", "", "", "in a clone", 2},
		{"a failure", clone, "false", all, `\na +passed .*\nb +FAILED .*\nc +passed .*\n$`, 1},
		{"after the failure", "", "", "<b>", `\nb +FLAKY +\d+ +1 `, 1},
		{"a new document", "echo 1 > README.md", "", "", `\nb +FLAKY .*\nc +passed`, 1},
		{"new code, and a stop", "echo 1 > x.go", "kill $SCRIPT", "<a><b>", "", 130},
		{"after the stop", "git add .", "", "<b><c>", `\nb +passed +\d+ +0 `, 0},
		{"a failed case, and a stop", "echo 4 > x.go", "touch $VERDICTS_PASSED/x.failed; kill $SCRIPT", "<a><b>", "", 130},
		{"after that case", "", "", "<b><c>", `\nb +FLAKY `, 1},
		{"a change in a run", "echo 2 > x.go", "echo 3 > x.go", "<a><b>", "files changed while b ran", 2},
		{"that change undone", "echo 2 > x.go", "", "<b><c>", "", 0},
		{"a part of a set", "mv x.go y.go; export ONLY=x MAKEFLAGS=ONLY=y", "", all, "", 0},
	} {
		cmd := exec.CommandContext(t.Context(), "bash", "-ec", step.before+"\n"+`SCRIPT=$$ exec bash "$0" a b c`, script)
		cmd.Dir = dir
		cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "B=" + step.b}
		out, err := cmd.CombinedOutput()
		ran := strings.Join(regexp.MustCompile(`<\w+>`).FindAllString(string(out), -1), "")
		if cmd.ProcessState.ExitCode() != step.exit || ran != step.ran || !regexp.MustCompile(step.shows).Match(out) {
			t.Fatalf("%s: %v; want exit code %d after %q, with %q\n%s", step.name, err, step.exit, step.ran, step.shows, out)
		}
	}
}
