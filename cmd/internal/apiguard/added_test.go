package apiguard

import (
	"os"
	"path"
	"slices"
	"strings"
	"testing"
)

const (
	module      = "github.com/idemstorm/idemstorm/"
	lastRelease = "testdata/a418029b.txtar"
	addedFile   = "testdata/added.txt"
)

// forUsers are the packages that users import. Only these may grow.
var forUsers = []string{"harness/idemtest", "target/idempotency", "target/claimtest", "migrations"}

// Each exported name has to be kept in all later releases.
func TestNewNamesAreInternal(t *testing.T) {
	current, err := compileCurrent()
	check(t, err)
	description, err := os.ReadFile(lastRelease)
	check(t, err)
	changes, err := Compare(Parse(description, current), current)
	check(t, err)
	listed, err := os.ReadFile(addedFile)
	check(t, err)
	for _, name := range unlisted(changes.Added, string(listed)) {
		t.Errorf("%s is new: move it below internal/, or unexport it. If a saved format needs it, add it to %s",
			name, path.Join("cmd/internal/apiguard", addedFile))
	}
}

// unlisted returns the added names that are neither for users nor a line of the list.
func unlisted(added []string, list string) (names []string) {
	allowed := map[string]bool{}
	for line := range strings.Lines(list) {
		name, _, _ := strings.Cut(line, "#")
		allowed[strings.TrimSpace(name)] = true
	}
	for _, name := range added {
		name = strings.TrimPrefix(name, module)
		if folder, _, _ := strings.Cut(name, "."); !allowed[name] && !slices.Contains(forUsers, folder) {
			names = append(names, name)
		}
	}
	return names
}

func TestEachKindOfNewNameIsFound(t *testing.T) {
	const (
		users  = "-- " + module + "migrations --\npackage migrations\n"
		others = "-- " + module + "reports --\npackage reports\n"
	)
	released := Parse([]byte(users+others+"type T struct{ N int }\n"), nil)
	current := Parse([]byte(users+"const ForUsers = 1\n"+
		others+"type T struct{ N, Field, Saved, hidden int }\nfunc (*T) Pointer()\nfunc (T) Value()\nfunc New()\nfunc own()\n"+
		"-- "+module+"reports/more --\npackage more\n"), nil)
	changes, err := Compare(released, current)
	check(t, err)
	got := unlisted(changes.Added, "# a comment\nreports.T.Saved # the key saved\n")
	want := []string{"reports.New", "reports.T.Field", "reports.T.Pointer", "reports.T.Value", "reports/more"}
	if !slices.Equal(got, want) || len(changes.Breaks) > 0 {
		t.Errorf("got %q and the breaks %q, want %q", got, changes.Breaks, want)
	}
}
