package cases

import (
	"context"
	"flag"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/cmd/idemstorm/testbinary"
)

var otherProgram = flag.String("idemstorm", "", "absolute path of a program to test in place of this checkout")

// within ends a command that hangs. A busy machine must not reach it.
const within = time.Hour

// Program returns the path of idemstorm.
func Program(t *testing.T) string {
	t.Helper()
	if *otherProgram != "" {
		return *otherProgram
	}
	program, err := testbinary.Build()
	must(t, err)
	return program
}

// Command prepares a program with further variables. The end of ctx interrupts it, so that it can stop its servers.
func Command(ctx context.Context, dir string, env []string, program string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir, cmd.SysProcAttr = dir, ownSession()
	cmd.Env = append(os.Environ(), env...)
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = time.Minute
	return cmd
}

// Result is how a command has ended.
type Result struct {
	Output    string // with the standard error
	Exit      int
	processor time.Duration
}

// Run runs a command to its end. If its first word is idemstorm, that is the program of this checkout. So is the first
// argument of a script, as in sh listen.sh idemstorm.
func Run(t *testing.T, dir string, env []string, words ...string) Result {
	t.Helper()
	program := words[0]
	if program == "idemstorm" {
		program = Program(t)
	}
	if program == "sh" && len(words) > 2 && words[2] == "idemstorm" {
		words = slices.Concat(words[:2], []string{Program(t)}, words[3:])
	}
	ctx, cancel := context.WithTimeout(t.Context(), within)
	defer cancel()
	cmd := Command(ctx, dir, env, program, words[1:]...)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil || ctx.Err() != nil {
		t.Fatalf("%q: %v\n%s", words, err, out)
	}
	ended := cmd.ProcessState
	return Result{Output: string(out), Exit: ended.ExitCode(), processor: ended.UserTime() + ended.SystemTime()}
}

// Expect ends the test unless the command has that exit code, and has printed each text.
func (r Result) Expect(t *testing.T, exit int, says ...string) {
	t.Helper()
	wrong := step{Exit: &exit, Says: says}.judge(r)
	if len(wrong) > 0 {
		t.Fatalf("%s\n%s", strings.Join(wrong, "\n"), r.Output)
	}
}
