//go:build live

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/cmd/idemstorm/testbinary"
)

func TestTheDemoPassesACorrectServerAndCatchesTwoBrokenOnes(t *testing.T) {
	t.Parallel()
	program, err := testbinary.Build()
	if err != nil {
		t.Fatal(err)
	}
	demo := exec.CommandContext(t.Context(), "bash", filepath.Join(startedIn, repository, "cmd/scripts/demo"), program)
	demo.Dir, demo.Env = t.TempDir(), append(os.Environ(), "NO_COLOR=1")
	shown, err := demo.CombinedOutput()
	if want := `(?s)✓ race +passed.*FAILED at-most-once.*Both requests read .exists = false. \(steps 3 and 4\).*✗ POST /payments: two at once.*✗ POST /wallet/transfers: two different requests`; err != nil || !regexp.MustCompile(want).Match(shown) {
		t.Fatalf("%v:\n%s", err, shown)
	}
	for _, dir := range []string{"correct/race", "broken", "own"} {
		if _, err := os.Stat(filepath.Join(demo.Dir, "runs/demo", dir, "report.html")); err != nil {
			t.Error(err)
		}
	}
}

func TestTheDemoRunsWithoutTheSourcesAsInTheImage(t *testing.T) {
	t.Parallel()
	r := newRunner(t)
	r.put(t, "demo", filepath.Join(startedIn, repository, "cmd/scripts/demo"))
	if code, shown := r.run(t, "bash demo idemstorm"); code != 0 || !strings.HasSuffix(shown, "runs/demo/broken/report.html\n") {
		t.Errorf("exit code %d", code)
	}
	r.has(t, "runs/demo/broken/report.html", "at-most-once")
}
