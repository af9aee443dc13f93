package services_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"sigs.k8s.io/yaml"
)

// exitPassed is the exit code of a test that has passed.
const exitPassed = 0

// withEvidence is the only target file here that has queries.
const withEvidence = "wallet/evidence.yaml"

// listed is a line of services.yaml.
type listed struct {
	Target, Expect string
	Env            struct{ BUG string }
}

// listedServices returns the lines of services.yaml, apart from those whose file has evidence.
func listedServices(t *testing.T) []listed {
	var list struct{ Services []listed }
	text, err := os.ReadFile("services.yaml")
	if err == nil {
		err = yaml.Unmarshal(text, &list)
	}
	if err != nil || len(list.Services) == 0 {
		t.Fatal("services.yaml lists no service:", err)
	}
	return slices.DeleteFunc(list.Services, func(s listed) bool { return s.Target == withEvidence })
}

func TestTheTargetFilesAreWrittenAsUsersWriteThem(t *testing.T) {
	for _, s := range listedServices(t) {
		var got struct {
			Version                  int
			Sealed, Evidence, Always any
		}
		text, err := os.ReadFile(s.Target)
		if err == nil {
			err = yaml.Unmarshal(text, &got)
		}
		if err != nil {
			t.Fatal(err)
		}
		if got.Version != 4 || got.Sealed != nil || got.Evidence != nil || got.Always != nil {
			t.Errorf("%s must be of version 4, without sealed, evidence and always", s.Target)
		}
	}
}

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

func TestTheShortTestFindsAServiceThatFailsOpen(t *testing.T) {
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
