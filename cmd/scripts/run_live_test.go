package scripts_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestALiveRunSkipsOnlyWhatHasRunWithoutTheTag(t *testing.T) {
	script, err := filepath.Abs("run-live")
	if err != nil {
		t.Fatal(err)
	}
	const two = "package p\nfunc TestA()\nfunc FuzzB()\n"
	for _, c := range []struct{ name, untagged, live, want string }{
		{"both kinds", two, "func TestAB()", "-test.skip=^(FuzzB|TestA)$"},
		{"one name in both", two, "func TestA()", "-test.skip=^(FuzzB)$"},
		{"a set-up with the tag", two, "func TestMain()", ""},
		{"only live tests", "//go:build ignore\n\n" + two, "func TestC()", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := t.TempDir()
			for name, text := range map[string]string{
				"go.mod":       "module p\n",
				"a_test.go":    c.untagged,
				"live_test.go": "//go:build live\n\npackage p_test\n" + c.live + "\n",
			} {
				err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600)
				if err != nil {
					t.Fatal(err)
				}
			}
			cmd := exec.CommandContext(t.Context(), "bash", script, "times", "sh", "-c", `echo "$@" >&2; exit 7`, "tests")
			cmd.Dir = dir
			flags, err := cmd.CombinedOutput()
			if strings.TrimSpace(string(flags)) != c.want || cmd.ProcessState.ExitCode() != 7 {
				t.Errorf("got %q and %v, want %q and the program's exit code", flags, err, c.want)
			}
			times, err := os.ReadFile(filepath.Join(dir, "times"))
			if !regexp.MustCompile(`^\d+ \d+ \d+ p\n$`).Match(times) {
				t.Errorf("the times are %q (%v)", times, err)
			}
		})
	}
}
