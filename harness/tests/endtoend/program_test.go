//go:build live

package endtoend

import (
	"os"
	"os/exec"
	"testing"

	"github.com/idemstorm/idemstorm/cmd/idemstorm/testbinary"
)

// The tests of the command line use these files too.
const (
	commandData    = "../../../cmd/idemstorm/testdata"
	postgresClient = commandData + "/node/pg.js"
)

// program returns the path of idemstorm, which is built once for all packages.
func program(t *testing.T) string {
	t.Helper()
	path, err := testbinary.Build()
	if err != nil {
		t.Fatal(err)
	}
	return path
}

// runIn runs the program in dir, with more variables, and returns all that it printed.
func runIn(t *testing.T, dir string, env []string, args ...string) (output string, exit int) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), program(t), args...)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), env...)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return string(out), cmd.ProcessState.ExitCode()
}
