package cases

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func loadText(t *testing.T, text string) ([]Case, error) {
	dir := t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, fileName), []byte(text), 0o644))
	must(t, os.WriteFile(filepath.Join(dir, "seed.sql"), []byte("copied\n"), 0o644))
	return Load(dir)
}

func TestAMistakeInTheDataIsRefused(t *testing.T) {
	for entry, want := range map[string]string{
		`{name: a, run: x, exit: 0, say: b}`:                        "say",
		`{name: a, run: x, exit: 0, then: [{exit: 0, sets: b}]}`:    "sets",
		`{name: a, run: x, exit: 0, says: b, says: c}`:              "already defined",
		`{name: a, run: x}`:                                         "needs run and exit",
		`{name: a, run: x, exit: 0, then: [{says: b}]}`:             "step 2: it needs run and exit",
		`{run: x, exit: 0}`:                                         "needs a name",
		`{name: a, run: x, exit: 0, sets: []}`:                      "and a set",
		`{name: a, run: x, exit: 0}, {name: a, run: y, exit: 0}`:    "two cases",
		`{name: a, run: x <b>, exit: 0}`:                            "<b> has no value",
		`{name: a, run: x, exit: 0, says: <b>, with: {b: c<b>}}`:    "names itself",
		`{name: a, run: x <path>, exit: 0, with: {path: /b}}`:       "<path> is built in",
		`{name: a, run: x 'b c', exit: 0}`:                          "double quotes",
		`{name: a, run: x, exit: 0, says: ""}`:                      "checks nothing",
		`{name: a, run: x, exit: 0, lacks: "b  c"}`:                 "two spaces",
		`{name: a, run: x, exit: 0, matches: (}`:                    "missing closing",
		`{name: a, run: x, exit: 0, write: {idemstorm.yaml: text}}`: "into the repository",
	} {
		_, err := loadText(t, "cases: ["+entry+"]")
		if err == nil || !strings.Contains(err.Error()[strings.Index(err.Error(), fileName):], want) {
			t.Errorf("%s: got %v, want %q", entry, err, want)
		}
	}
}

func TestACaseInheritsFromItsGroupsAndRunsItsStepsInOneProject(t *testing.T) {
	all, err := loadText(t, `
copy: seed.sql
with: {script: 'echo "$A$B" $#; cat seed.sql', flags: a "b c"}
env: {A: 1, B: 2}
run: sh -c "<script>" sh <flags>
cases:
  - name: group
    exit: 0
    cases:
      - name: case
        env: {B: 3}
        before: echo before >> seed.sql
        then: [{env: {A: 4}, append: {seed.sql: appended}, exit: 0}]
`)
	must(t, err)
	got := all[0].Run(t)
	if all[0].Name != "group/case" || got != "43 2\ncopied\nbefore\nappended" {
		t.Errorf("%s has printed %q", all[0].Name, got)
	}
}

func TestEachWrongResultIsNamed(t *testing.T) {
	got := Result{Output: "a long\n  line, a line", Exit: 1}
	right := step{Exit: new(1), Says: texts{"long line"}, Once: texts{"long"}, Lacks: texts{"short"}, Matches: texts{`(?m)long$`}}
	if wrong := right.judge(got); len(wrong) > 0 {
		t.Errorf("a right result is refused: %q", wrong)
	}
	other := step{Exit: new(0), Says: texts{"short"}, Once: texts{"line", "short"}, Lacks: texts{"long line"}, Matches: texts{"long line"}}
	want := []string{
		"the exit code is 1, want 0",
		`the output lacks "short"`,
		`the output has "line" 2 times, want once`,
		`the output has "short" 0 times, want once`,
		`the output must not have "long line"`,
		`the output does not match "long line"`,
	}
	if wrong := other.judge(got); !slices.Equal(wrong, want) {
		t.Errorf("got %q, want %q", wrong, want)
	}
}

func TestAMissingFileIsFound(t *testing.T) {
	all, err := loadText(t, `cases: [{name: a, copy: ., run: x --data=seed.sql --schema=other.sql, exit: 0}]`)
	must(t, err)
	if missing := missingFiles(t, all[0]); !slices.Equal(missing, []string{"other.sql"}) {
		t.Errorf("got %q", missing)
	}
}
