package stages

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
)

func TestAnAnswerThatNeedsANewTestIsNamedWithItsCommand(t *testing.T) {
	const before = "start: {command: [node, server.js]}\n"
	for name, c := range map[string]struct {
		now, note string
		isRead    bool
		open      result.QuestionKind
	}{
		"the offered line": {
			before + `must_not_repeat: ["POST /a", "POST /checkout"]`, `without must_not_repeat: ["POST /checkout"].`, true, result.NeedsRun,
		},
		"a line of the user's own": {before + "must_not_repeat: [POST /b]", "without the change of must_not_repeat.", true, result.NeedsRun},
		"perhaps another service":  {"start: {command: [./other]}\nmust_not_repeat: [POST /b]", "in must_not_repeat and start.", false, "repeating"},
	} {
		dir := t.TempDir()
		file := filepath.Join(dir, "idemstorm.yaml")
		write := func(text string) {
			if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		write(before)
		r := combined.Result{
			Routes: []combined.Route{{Name: "POST /checkout", Title: "POST /checkout"}},
			Stages: []combined.Stage{{Name: "check", Route: "POST /checkout", Fits: true, Repeats: []string{"orders"}}},
		}
		saved := combined.Saved{Result: r, Verdict: r.Judge(), Source: sourceOf(Options{File: file, Out: dir})}
		write(c.now)
		f, err := findTargetFile(dir, "", saved)
		if err != nil {
			t.Fatal(err)
		}
		notes := strings.Join(f.notes(), "\n")
		if (f.missing == "") != c.isRead || !strings.Contains(notes, c.note+" That needs a new test: idemstorm test ") {
			t.Errorf("%s: %s", name, notes)
		}
		r.Pending = f.edits.pending()
		if v := r.Judge(); v.Exit != verdict.ExitInconclusive || len(v.Questions) != 1 || v.Questions[0].Kind != c.open {
			t.Errorf("%s: %+v", name, v)
		}
	}
}
