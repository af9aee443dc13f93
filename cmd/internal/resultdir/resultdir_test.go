package resultdir

import (
	"os"
	"strings"
	"testing"
	"time"
)

func TestCommandsOfOneSecondGetFoldersOfTheirOwn(t *testing.T) {
	t.Chdir(t.TempDir())
	now := time.Date(2026, 1, 14, 9, 30, 0, 0, time.UTC)
	t.Cleanup(func() {
		if left, _ := os.ReadDir("."); len(left) > 0 {
			t.Errorf("commands without results have left %v", left)
		}
	})
	for _, want := range []string{"runs/20260114-093000", "runs/20260114-093000-2", "runs/20260114-093000-3"} {
		out := ""
		tidy, err := Default(&out, now, "")
		if err != nil || out != want {
			t.Fatalf("got %q and %v, want %q", out, err, want)
		}
		t.Cleanup(tidy)
	}
}

func TestTwoTestsCannotShareANamedFolder(t *testing.T) {
	dir := t.TempDir()
	for range 2 {
		unlock, err := Lock(dir)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := Lock(dir); err == nil || !strings.Contains(err.Error(), "another command") {
			t.Errorf("the second test got %v", err)
		}
		unlock()
	}
}
