//go:build live

package endtoend

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// scenario returns the scenario file of the run.
func (r struckRun) scenario() string {
	text := strings.Replace(steady, "replicas: 2}", "replicas: 2"+r.subject+"}", 1) + "faults:\n"
	for _, f := range r.faults {
		text += "  - {" + f + ", at: 100ms, for: 9m}\n"
	}
	return text
}

// A run cleans up after Ctrl-C, whatever fault is active, and so do those that are left behind after a kill -9.
func TestNothingIsLeftOfARunThatEndsInAnyFault(t *testing.T) {
	t.Parallel()
	for _, run := range struckRuns {
		t.Run(run.name, func(t *testing.T) {
			t.Run("Ctrl-C", func(t *testing.T) {
				t.Parallel()
				cmd, have, dir := run.strike(t)
				have.end(t, cmd, syscall.SIGINT)
				if code := cmd.ProcessState.ExitCode(); code != verdict.ExitInconclusive {
					t.Errorf("exit code %d, want %d", code, verdict.ExitInconclusive)
				}
				if judged, err := verdict.Load(dir); err != nil || !judged.Verdict.Interrupted {
					t.Errorf("the verdict does not say that it was interrupted (%v)", err)
				}
			})
			if !run.leaves {
				return
			}
			t.Run("kill -9", func(t *testing.T) {
				t.Parallel()
				cmd, have, _ := run.strike(t)
				have.end(t, cmd, syscall.SIGKILL)
			})
		})
	}
}

// end sends a signal to the command and checks that nothing remains.
func (b *belongings) end(t *testing.T, cmd *exec.Cmd, by os.Signal) {
	t.Helper()
	b.survey(t, cmd)
	if err := cmd.Process.Signal(by); err != nil {
		t.Fatal(err)
	}
	_ = cmd.Wait()
	b.awaitNothingLeft(t)
}

// strike starts the run and returns when all faults are active.
func (r struckRun) strike(t *testing.T) (cmd *exec.Cmd, have *belongings, dir string) {
	t.Helper()
	have = newBelongings(t)
	home := t.TempDir()
	file := filepath.Join(home, "steady.yaml")
	if err := os.WriteFile(file, []byte(r.scenario()), 0o644); err != nil {
		t.Fatal(err)
	}
	cmd = exec.Command(program(t), "run", file, "--seed", "1", "--out", filepath.Join(home, "out"))
	cmd.Env = have.environment()
	var output bytes.Buffer
	cmd.Stdout, cmd.Stderr = &output, &output
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if _ = cmd.Process.Kill(); t.Failed() {
			t.Log(output.String())
		}
	})
	dir = filepath.Join(home, "out", "steady")
	awaitEvery(t, 100*time.Millisecond, fmt.Sprintf("all %d faults to be in force", len(r.faults)), 120*time.Second, func() bool {
		return inForce(filepath.Join(dir, "history.jsonl.gz")) == len(r.faults)
	})
	return cmd, have, dir
}

// inForce counts the faults that have begun, according to a complete or partial history.
func inForce(file string) (n int) {
	for e, err := range history.Read(file) {
		if err == nil && e.Fault != nil && e.Fault.Phase == history.FaultBegan {
			n++
		}
	}
	return n
}
