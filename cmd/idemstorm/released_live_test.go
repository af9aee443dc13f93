//go:build live

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

func TestReleasedExplorationsAndTestsKeepTheirVerdicts(t *testing.T) {
	t.Parallel()
	eachReleaseSince(t, "a49147f", func(t *testing.T, dir string) {
		for folder, want := range map[string]int{
			"explored":     verdict.ExitViolated,
			"test/explore": verdict.ExitHeld, "test/crash-points": verdict.ExitHeld, "test/answers": verdict.ExitHeld,
		} {
			if out, exit := runIn(t, dir, nil, "check", folder); exit != want {
				t.Errorf("%s: exit code %d: %s", folder, exit, out)
			}
		}
	})
}

func TestReleasedFoldersOfWholeTestsKeepTheirVerdicts(t *testing.T) {
	t.Parallel()
	eachReleaseSince(t, "a2832979", func(t *testing.T, dir string) {
		if out, exit := runIn(t, dir, nil, "check", "test"); exit != verdict.ExitHeld {
			t.Errorf("exit code %d: %s", exit, out)
		}
	})
}

func TestReleasedSchedulesStillShowTheirRace(t *testing.T) {
	t.Parallel()
	eachRelease(t, func(t *testing.T, dir string) {
		saved := filepath.Join(filepath.Base(dir), "schedule.json")
		file := "orders.yaml"
		if hasVersion2(dir) {
			file = "orders-2.yaml"
		}
		out, exit := besideReleased(t, "explore", "--target", file, "--json", "--replay", saved)
		if searched := strings.Contains(out, `"schedules"`); exit != verdict.ExitViolated || searched {
			t.Errorf("exit code %d: %s", exit, out)
		}
	})
}

// besideReleased runs the program in a copy of the released files and their service.
func besideReleased(t *testing.T, args ...string) (output string, exit int) {
	t.Helper()
	dir := t.TempDir()
	if out, err := exec.Command("cp", "-R", released+"/.", "testdata/node/server.js", "testdata/node/pg.js", dir).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return runIn(t, dir, nil, args...)
}

// runIn runs the program in dir, with more variables, and returns all that it printed.
func runIn(t *testing.T, dir string, env []string, args ...string) (output string, exit int) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "idemstorm", args...) // TestMain has put it first in PATH
	cmd.Dir, cmd.Env = dir, append(os.Environ(), env...)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return string(out), cmd.ProcessState.ExitCode()
}
