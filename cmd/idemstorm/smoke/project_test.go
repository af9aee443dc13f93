//go:build smoke || live

// These tests run the main jobs as a user does. They need Go and PostgreSQL, and pass with and without the seal.
package smoke_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"testing"

	"github.com/idemstorm/idemstorm/cmd/idemstorm/testbinary"
)

const (
	service  = "../../../target/samples/frameworks/net-http"
	curlLine = `curl localhost/payments -H Idempotency-Key:1 --json '{"cents": 500}'`
)

// project returns a folder with the payment service and its schema.
func project(t *testing.T) (dir string) {
	t.Helper()
	dir = t.TempDir()
	schema, err := os.ReadFile(filepath.Join(service, "schema.sql"))
	err = errors.Join(err,
		os.WriteFile(filepath.Join(dir, "schema.sql"), schema, 0o644),
		testbinary.BuildService(service, filepath.Join(dir, "payments")))
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

// test returns the arguments for the default test of a project. bug names a mistake of the service, or "none".
func test(bug, flag, value string) []string {
	args := []string{"test", flag, value, "--env", "BUG=" + bug, "--schema", "schema.sql", "--out", "out"}
	if runtime.GOOS != "linux" { // a user agrees at the terminal there
		args = append(args, "--unguarded")
	}
	return append(args, "--", "./payments")
}

// expect runs idemstorm in a folder, and checks its exit code and its output.
func expect(t *testing.T, dir string, args []string, exit int, patterns ...string) {
	t.Helper()
	idemstorm, err := testbinary.Build()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), idemstorm, args...)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), "NO_COLOR=1")
	shown, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != exit {
		t.Fatalf("idemstorm %q: %v, want exit code %d\n%s", args, err, exit, shown)
	}
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).Match(shown) {
			t.Errorf("idemstorm %q does not show %q\n%s", args, pattern, shown)
		}
	}
}
