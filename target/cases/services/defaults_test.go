//go:build live

package services_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
)

// exitPassed is the exit code of a test that has passed.
const exitPassed = 0

func TestACorrectServicePassesAllStages(t *testing.T) {
	dir, idemstorm := install(t)
	out := t.TempDir()
	shown, exit := testWithDefaults(t, idemstorm, dir, "wallet/wallet.yaml", "", out, "--thorough")
	if exit != exitPassed {
		t.Fatalf("exit code %d:\n%s", exit, shown)
	}
	for _, folder := range []string{"", "race", "crash-points"} { // these stages took their controls from others
		if again, err := exec.CommandContext(t.Context(), idemstorm, "check", filepath.Join(out, folder)).CombinedOutput(); err != nil {
			t.Errorf("check %s: %v\n%s", folder, err, again)
		}
	}
	for _, stage := range []string{"explore", "answers", "variations", "race", "fail-open", "crash-points", "storm", "outage", "crash"} {
		if !regexp.MustCompile(`(?m)^✓ ` + stage + ` +passed`).MatchString(shown) {
			t.Errorf("%s has not passed:\n%s", stage, shown)
		}
	}
}

// The lock of this service also expires. A whole test ends at that race, before it comes to this stage.
func TestTheStageFailOpenFindsAServiceThatFailsOpen(t *testing.T) {
	dir, idemstorm := install(t)
	shown, exit := testWithDefaults(t, idemstorm, dir, "tickets/tickets.yaml", "fails-open", t.TempDir(), "--only", "fail-open")
	if exit == exitPassed || !regexp.MustCompile(`(?m)^✗ fail-open +failed`).MatchString(shown) {
		t.Errorf("exit code %d:\n%s", exit, shown)
	}
}

// testWithDefaults runs idemstorm test on a service in dir, with a mistake or with none for "".
func testWithDefaults(t *testing.T, idemstorm, dir, file, bug, out string, flags ...string) (shown string, exit int) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), idemstorm, append([]string{"test", "--verbose", file, "--out", out}, flags...)...)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "NO_COLOR=1", "BUG="+bug)
	printed, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return string(printed), cmd.ProcessState.ExitCode()
}
