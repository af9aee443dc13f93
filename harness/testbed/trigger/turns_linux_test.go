package trigger

import (
	"context"
	"os/exec"
	"syscall"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/process"
)

func TestAGroupWantsToRunUnlessAllItsProcessesSleep(t *testing.T) {
	for script, want := range map[string]bool{"sleep 600 & wait": false, "while :; do :; done & wait": true} {
		shell := exec.Command("sh", "-c", script)
		shell.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
		if err := shell.Start(); err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		err := process.Poll(ctx, nil, func() bool {
			u := usageOf(shell.Process.Pid)
			return u.wantsToRun == want && (!want || u.used >= turnLength)
		})
		cancel()
		_, _ = syscall.Kill(-shell.Process.Pid, syscall.SIGKILL), shell.Wait()
		if err != nil {
			t.Errorf("%s: %v", script, err)
		}
	}
}
