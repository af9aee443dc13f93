package scripts_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestALiveRunKeepsTheResultOfItsProgramAndNotesItsSeconds(t *testing.T) {
	script, err := filepath.Abs("run-live")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for name, text := range map[string]string{"go.mod": "module p\n", "live_test.go": "//go:build live\n\npackage p\n"} {
		err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600)
		if err != nil {
			t.Fatal(err)
		}
	}
	cmd := exec.CommandContext(t.Context(), "bash", script, "times", "sh", "-c", `echo "$@" >&2; exit 7`, "tests", "-test.v")
	cmd.Dir = dir
	flags, err := cmd.CombinedOutput()
	if strings.TrimSpace(string(flags)) != "-test.v" || cmd.ProcessState.ExitCode() != 7 {
		t.Errorf("got %q and %v, want the flag and the program's exit code", flags, err)
	}
	times, err := os.ReadFile(filepath.Join(dir, "times"))
	if !regexp.MustCompile(`^\d+ \d+ \d+ p\n$`).Match(times) {
		t.Errorf("the times are %q (%v)", times, err)
	}
}
