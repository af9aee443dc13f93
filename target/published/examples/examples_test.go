//go:build live

// Package examples_test checks what target/published/examples/README.md says about the libraries that the services in these folders use.
package examples_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/cmd/idemstorm/testbinary"
	"github.com/idemstorm/idemstorm/target/internal/cases"
)

const (
	document = "README.md"

	// patient makes the explorer wait for a statement that a busy machine delays.
	patient = " --quiet-after 3m"

	held, violated, inconclusive = 0, 1, 5 // exit codes
)

// row is one line of the document's table: a command and its verdict.
type row struct {
	command   string
	verdict   string // passed, failed or nothing broken
	invariant string // the violated one
}

var tableLine = regexp.MustCompile("(?m)^\\| `(idemstorm [^`]+)` \\| (passed|nothing broken|failed: ([a-z-]+)) \\|$")

func table(t *testing.T) (rows []row) {
	t.Helper()
	text, err := os.ReadFile(document)
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range tableLine.FindAllStringSubmatch(string(text), -1) {
		verdict, _, _ := strings.Cut(m[2], ":")
		rows = append(rows, row{command: m[1], verdict: verdict, invariant: m[3]})
	}
	if lines := strings.Count(string(text), "| `idemstorm "); len(rows) == 0 || len(rows) != lines {
		t.Fatalf("%s has %d commands, and %d of them can be read", document, lines, len(rows))
	}
	return rows
}

// everyCommand is set by the tag large. Without it, only the commands of pair run.
var everyCommand bool

// pair tests one library in a broken and in a correct service.
var pair = []string{
	"idemstorm explore --target target/published/examples/redis-py/lock.yaml",
	"idemstorm explore --target target/published/examples/redis-py/unique.yaml",
}

func TestEveryVerdictOnAThirdPartyIsTheOneInTheDocument(t *testing.T) {
	t.Parallel()
	rows := table(t)
	everyTargetIsIn(t, rows)
	dir := cases.Install(t)
	if everyCommand {
		buildFiber(t, dir)
	} else {
		rows = rowsOfPair(t, rows)
	}
	for n, r := range rows {
		name := strings.NewReplacer("idemstorm ", "", "--target target/published/examples/", "", "/", ", ").Replace(r.command)
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			command := r.command
			if r.verdict == "passed" && strings.HasPrefix(command, "idemstorm explore") {
				command += patient + " --time 10m"
			}
			exit, out := run(t, dir, n, command)
			if want, ok := r.says(exit, out); !ok {
				t.Errorf("exit code %d; the document says %s. %s\n%s", exit, r.verdict, want, out)
			}
		})
	}
}

func rowsOfPair(t *testing.T, rows []row) []row {
	t.Helper()
	rows = slices.DeleteFunc(rows, func(r row) bool { return !slices.Contains(pair, r.command) })
	if len(rows) != len(pair) {
		t.Fatalf("%s has %d of the commands %q", document, len(rows), pair)
	}
	return rows
}

func buildFiber(t *testing.T, dir string) {
	t.Helper()
	const folder = "fiber-idempotency"
	err := testbinary.BuildService(folder, filepath.Join(dir, "target/published/examples", folder, "orders"))
	if err != nil {
		t.Fatal(err)
	}
}

// says reports whether a command ended as the document says, and otherwise what was expected.
func (r row) says(exit int, out string) (want string, ok bool) {
	switch r.verdict {
	case "passed":
		return "That is 0", exit == held
	case "failed":
		convicted := regexp.MustCompile(`(?m)^✗ ` + r.invariant + ` failed|^  Failed +(.*, )?` + r.invariant + `(,|$)`)
		return "That is 1, by " + r.invariant, exit == violated && convicted.MatchString(out)
	}
	return "That is 5, or 0", exit == inconclusive && strings.Contains(out, "no violation found") || exit == held
}

func everyTargetIsIn(t *testing.T, rows []row) {
	t.Helper()
	targets, err := filepath.Glob("*/*.yaml")
	if err != nil || len(targets) == 0 {
		t.Fatal("no target files: ", err)
	}
	targets = slices.DeleteFunc(targets, func(path string) bool { return filepath.Dir(path) == "parse-server" }) // see cases.yaml
	all := ""
	for _, r := range rows {
		all += r.command + "\n"
	}
	for _, target := range targets {
		if !strings.Contains(all, "--target target/published/examples/"+filepath.ToSlash(target)+"\n") {
			t.Errorf("no command in the table is of %s", target)
		}
	}
}

// run executes a command of the document.
func run(t *testing.T, dir string, n int, command string) (exit int, out string) {
	t.Helper()
	words := append(strings.Fields(command), "--out", filepath.Join(dir, "out", fmt.Sprint(n)))
	if words[1] == "run" {
		words = append(words, "--verbose")
	}
	got := cases.Run(t, dir, []string{"NO_COLOR=1"}, words...)
	return got.Exit, got.Output
}
