package resume

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestOnlyACaseThatHasPassedIsLeftOut(t *testing.T) {
	if os.Getenv("PLAY_CASES") != "" {
		Case(t, "a/right", func(*testing.T) { fmt.Println("<right>") })
		Case(t, "a/wrong", func(t *testing.T) { t.Error("<wrong>") })
		Case(t, "a/panic", func(*testing.T) { panic("<panic>") })
		return
	}
	const all = "<right> <wrong> <panic>"
	dir := t.TempDir()
	for i, run := range []struct{ dir, want string }{{dir, all}, {dir, "<wrong> <panic>"}, {"", all}} {
		cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.v", "-test.run", t.Name())
		cmd.Env = append(os.Environ(), "PLAY_CASES=1", passedVariable+"="+run.dir)
		out, err := cmd.CombinedOutput()
		ran := regexp.MustCompile(`<(right|wrong|panic)>`).FindAllString(string(out), -1)
		if err == nil || strings.Join(ran, " ") != run.want {
			t.Errorf("run %d: %v, want a failure with %s\n%s", i+1, err, run.want, out)
		}
	}
	failed, _ := filepath.Glob(filepath.Join(dir, "*.failed"))
	if len(failed) != 2 {
		t.Errorf("the marks of failures are %q, want two", failed)
	}
}
