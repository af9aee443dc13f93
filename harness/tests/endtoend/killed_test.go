//go:build live

package endtoend

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
)

// Killed commands leave no temporary directories.
func TestNothingIsLeftOfTrialsAndSearchesThatAreKilled(t *testing.T) {
	t.Parallel()
	for name, arguments := range map[string][]string{
		"idemstorm-zoo-":     {"zoo", "run", "no-fence", "--runs", "1000", "--parallel", "1"},
		"idemstorm-explore-": {"explore", "--requests", "3", "--preemptions", "4"},
	} {
		t.Run(arguments[0], func(t *testing.T) {
			t.Parallel()
			have := newBelongings(t)
			cmd := exec.Command(program(t), arguments...)
			cmd.Env = have.environment()
			var output bytes.Buffer
			cmd.Stdout, cmd.Stderr = &output, &output
			if err := cmd.Start(); err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { _ = cmd.Process.Kill() })
			awaitEvery(t, 100*time.Millisecond, "servers on a database, and their folder", 120*time.Second, func() bool {
				folders, _ := filepath.Glob(filepath.Join(have.temp, name+"*"))
				return len(folders) == 1 && len(listenersOf(t, have.marked(t))) >= 3 && len(have.sharedMemory(t)) > 0
			})
			have.end(t, cmd, syscall.SIGKILL)
		})
	}
}

// A killed run cannot drop its database on the user's server. The next run drops it.
func TestTheNextRunOnAServerDropsWhatAKilledOneLeft(t *testing.T) {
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
	given := cluster.DSN("postgres")
	killed, _ := startRun(t, steady, "--dsn", given)
	living, _ := startRun(t, steady, "--dsn", given)
	before := databasesOf(t, cluster)
	if len(before) != 2 {
		t.Fatalf("two runs have the databases %v", before)
	}
	family := descendants(t, killed.Process.Pid)
	if err := killed.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = killed.Wait()
	awaitGone(t, family, 30*time.Second)

	next := exec.Command(program(t), "run", scenarioFile(t, briefScenario), "--seed", "1", "--out", t.TempDir(), "--quiet", "--dsn", given)
	said, err := next.CombinedOutput()
	if err != nil || !strings.Contains(string(said), "dropped what killed runs had left on the server: idemstorm_run_") {
		t.Errorf("%v: %s", err, said)
	}
	after := databasesOf(t, cluster)
	if len(after) != 1 || !slices.Contains(before, after[0]) || !strings.Contains(string(said), otherOf(before, after[0])) {
		t.Errorf("of %v there is %v left: %s", before, after, said)
	}
	if err := living.Process.Signal(syscall.SIGINT); err != nil {
		t.Fatal(err)
	}
	_ = living.Wait()
	if left := databasesOf(t, cluster); len(left) > 0 {
		t.Errorf("%v is left of a run that ended in order", left)
	}
}

func otherOf(pair []string, one string) string {
	return pair[1-slices.Index(pair, one)]
}

// databasesOf returns the databases of runs.
func databasesOf(t *testing.T, cluster *postgres.Cluster) []string {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), cluster.DSN("postgres"))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	rows, err := conn.Query(t.Context(), `SELECT datname FROM pg_database WHERE datname LIKE 'idemstorm%'`)
	if err != nil {
		t.Fatal(err)
	}
	names, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		t.Fatal(err)
	}
	return names
}

// fewBodies sends a few keys again, with other bodies.
const fewBodies = `name: bodies
summary: Other bodies under used keys.
workload:
  fixture: {users: 4, positions: 2, cash: "100000.00"}
  phases:
    - {name: bodies, shape: spellings, clients: 2, keys: 8, mix: {order: 1}, deadline: 30s, bound: 5m}
invariants: [mismatch-rejected]
`

// A run cleans up after success, after a violation, and after a failed start.
func TestNothingIsLeftOfARunThatEndsByItself(t *testing.T) {
	t.Parallel()
	ends := filepath.Join(t.TempDir(), "ends.yaml") // the database runs already when the service ends
	if err := os.WriteFile(ends, []byte("{start: {command: [sh, -c, exit 1]}, request: {path: /}, evidence: {executions: SELECT 1 AS key}}"), 0o644); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		arguments []string
		code      int
	}{
		"success":          {[]string{"postgres-crash", "--rate", "20"}, verdict.ExitHeld},
		"violation":        {[]string{scenarioFile(t, fewBodies), "--variant", "no-body-hash"}, verdict.ExitViolated},
		"a failing set-up": {[]string{"race", "--target", ends}, verdict.ExitUnreachable},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			have := newBelongings(t)
			cmd := exec.Command(program(t), append([]string{"run", "--seed", "1", "--quiet", "--out", t.TempDir()}, c.arguments...)...)
			cmd.Env = have.environment()
			said, _ := cmd.CombinedOutput()
			// A machine that is busy may leave what held inconclusive.
			if code := cmd.ProcessState.ExitCode(); code != c.code && (code != verdict.ExitInconclusive || c.code != verdict.ExitHeld) {
				t.Errorf("exit code %d, want %d: %s", code, c.code, said)
			}
			have.awaitNothingLeft(t)
		})
	}
}
