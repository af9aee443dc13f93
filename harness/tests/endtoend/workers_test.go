//go:build live

package endtoend

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// Each of the first two workers is killed as soon as its servers run.
func TestKilledWorkersChangeNoResult(t *testing.T) {
	t.Parallel()
	explore := func(arguments []string, meanwhile func(pid int)) map[string]int {
		var output, errors bytes.Buffer
		cmd := exec.Command(program(t), append([]string{"explore", "--requests", "3", "--preemptions", "1", "--all", "--json"}, arguments...)...)
		cmd.Stdout, cmd.Stderr = &output, &errors
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			_, _ = cmd.Process.Kill(), cmd.Wait() // it has ended unless the test failed
			if t.Failed() {
				t.Logf("%v: %.300s %s", cmd.ProcessState, output.String(), errors.String())
			}
		})
		meanwhile(cmd.Process.Pid)
		if err := cmd.Wait(); err != nil {
			t.Fatalf("%v: %s%s", err, output.String(), errors.String())
		}
		var result schedule.Result
		if err := json.Unmarshal(output.Bytes(), &result); err != nil {
			t.Fatal(err)
		}
		found := map[string]int{"schedules": result.Schedules, fmt.Sprint("complete ", result.Complete): 1}
		for _, c := range result.Outcomes {
			found[c.Outcome.Fingerprint()] = c.Count
		}
		return found
	}
	alone := explore(nil, func(int) {})
	shared := explore([]string{"--workers", "2"}, func(pid int) {
		killed := map[int]bool{}
		awaitEvery(t, 300*time.Millisecond, "two workers with servers", 3*time.Minute, func() bool {
			for _, p := range descendants(t, pid) {
				command, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", p.pid))
				if len(killed) < 2 && p.parent == pid && !killed[p.pid] && strings.Contains(string(command), "\x00worker\x00") && len(listenersOf(t, descendants(t, p.pid))) >= 4 {
					killed[p.pid] = true
					if err := syscall.Kill(p.pid, syscall.SIGKILL); err != nil {
						t.Error(err)
					}
				}
			}
			return len(killed) == 2
		})
	})
	if diff := cmp.Diff(alone, shared); diff != "" {
		t.Errorf("-alone +with killed workers:\n%s", diff)
	}
}
