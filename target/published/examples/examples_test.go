//go:build live

// Package examples_test checks what target/published/examples/README.md says about the libraries that the services in these folders use.
package examples_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

const (
	document = "README.md"
	within   = time.Hour // for one command, also on a busy machine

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

// everyCommand is set by the tag large. Without it, one command tests each target file.
var everyCommand bool

func TestEveryVerdictOnAThirdPartyIsTheOneInTheDocument(t *testing.T) {
	t.Parallel()
	rows, tested := table(t), map[string]bool{}
	everyTargetIsIn(t, rows)
	b := build(t)
	for n, r := range rows {
		_, file, _ := strings.Cut(r.command, " --target ")
		if tested[file] && !everyCommand {
			continue
		}
		tested[file] = true
		name := strings.NewReplacer("idemstorm ", "", "--target target/published/examples/", "", "/", ", ").Replace(r.command)
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			command := r.command
			if r.verdict == "passed" && strings.HasPrefix(command, "idemstorm explore") {
				command += patient + " --time 10m"
			}
			exit, out := b.run(t, n, command)
			if want, ok := r.says(exit, out); !ok {
				t.Errorf("exit code %d; the document says %s. %s\n%s", exit, r.verdict, want, out)
			}
		})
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
	targets = slices.DeleteFunc(targets, func(path string) bool { return filepath.Dir(path) == "parse-server" }) // see large_test.go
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

// After a failure, the library deletes the claim twice, and waits for one of both only.
func TestALateDeleteTakesARetrysClaimAway(t *testing.T) {
	t.Parallel()
	b := build(t)
	const folder = "target/published/examples/express-idempotency/"
	text, err := os.ReadFile(filepath.Join(b.root, folder, "postgres.yaml"))
	if err == nil { // on a busy machine, the test measures such a wait by itself
		err = os.WriteFile(filepath.Join(b.root, folder, "late.yaml"), append(text, "effects_within: 300ms\n"...), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	for n, file := range []string{"postgres.yaml", "late.yaml"} {
		exit, out := b.run(t, 900+n, "idemstorm explore --crash-points --fault 57014"+patient+" --target "+folder+file)
		if exit != 1 || !strings.Contains(strings.Join(strings.Fields(out), " "), "it arrived after the retry: DELETE FROM idempotency_resources") {
			t.Errorf("express-4 of the document is not true of %s: exit code %d\n%s", file, exit, out)
		}
	}
}

// run executes a command of the document.
func (b bench) run(t *testing.T, n int, command string) (exit int, out string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), within)
	defer cancel()
	args := append(strings.Fields(command)[1:], "--out", filepath.Join(b.root, "out", fmt.Sprint(n)))
	if args[0] == "run" {
		args = append(args, "--verbose")
	}
	cmd := exec.CommandContext(ctx, b.idemstorm, args...)
	cmd.Dir = b.root
	cmd.Env = append(os.Environ(), "NO_COLOR=1")
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = time.Minute
	text, err := cmd.CombinedOutput()
	var ended *exec.ExitError
	if err != nil && !errors.As(err, &ended) {
		t.Fatalf("%s: %v\n%s", command, err, text)
	}
	return cmd.ProcessState.ExitCode(), string(text)
}
