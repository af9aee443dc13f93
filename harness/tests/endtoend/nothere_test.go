//go:build live

package endtoend

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
)

// A scenario that cannot run on this machine is inconclusive, and the others still run.
func TestAScenarioThatCannotBeRunHereIsInconclusiveAndTheOthersRun(t *testing.T) {
	t.Parallel()
	cluster, err := postgres.Start(t.Context(), postgres.Options{Fast: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := cluster.Stop(); err != nil {
			t.Error(err)
		}
	})
	out := t.TempDir()
	run := func(scenarios ...string) (code int, said string) {
		cmd := exec.Command(program(t), append([]string{"run", "--seed", "1", "--out", out, "--dsn", cluster.DSN("postgres")}, scenarios...)...)
		text, _ := cmd.CombinedOutput()
		return cmd.ProcessState.ExitCode(), string(text)
	}
	code, said := run("postgres-disk", scenarioFile(t, briefScenario), "pgbouncer")
	if code != verdict.ExitInconclusive || !strings.Contains(said, "✓ brief ") {
		t.Errorf("exit code %d: %s", code, said)
	}
	for scenario, why := range map[string]string{"postgres-disk": "not possible with --dsn", "pgbouncer": "subject.pgbouncer: not possible with --dsn"} {
		saved, err := verdict.Load(filepath.Join(out, scenario))
		if err != nil {
			t.Fatal(err)
		}
		if v := saved.Verdict; v.Exit() != verdict.ExitInconclusive || len(v.Doubts) != 1 || !strings.Contains(v.Doubts[0], why) {
			t.Errorf("%s: exit %d, doubts %q", scenario, v.Exit(), v.Doubts)
		}
		again, err := exec.Command(program(t), "check", filepath.Join(out, scenario)).CombinedOutput()
		if !strings.Contains(string(again), "INCONCLUSIVE") {
			t.Errorf("check %s: %v: %s", scenario, err, again)
		}
	}
	if code, said := run("postgres-disk"); code != verdict.ExitUnreachable || !strings.Contains(said, "not possible with --dsn") {
		t.Errorf("alone: exit code %d: %s", code, said)
	}
}
