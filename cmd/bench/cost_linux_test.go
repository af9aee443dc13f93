//go:build live

// Package bench_test pins the counts that make bench-test shows. Lower a bound when you can; raise one only for a trial
// that finds a fault which no other finds.
package bench_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/idemstorm/idemstorm/cmd/idemstorm/testbinary"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// project copies a folder, and adds files by their names.
func project(t *testing.T, folder string, files map[string][]byte) (dir string) {
	dir = t.TempDir()
	must(0, os.CopyFS(dir, os.DirFS(folder)))
	for name, content := range files {
		must(0, os.WriteFile(filepath.Join(dir, name), content, 0o644))
	}
	testbinary.LinkNodeModules(t, dir)
	return dir
}

func jobs(t *testing.T) string {
	return project(t, "../../target/samples/jobs/node", map[string][]byte{
		"schema.sql": must(os.ReadFile("../../target/samples/jobs/schema.sql")),
		"Procfile":   []byte("worker: node bullmq.js worker\n"),
		"halfway.js": must(os.ReadFile("testdata/halfway.js")),
	})
}

func curl(path, body string, start ...string) []string {
	line := "curl localhost:3000" + path + " -H Idempotency-Key:1b9d6bcd-bbfd-4b2d-9b5d-ab8dfbbd4bed --json '" + body + "'"
	return append([]string{"--schema", "schema.sql", "--curl", line, "--"}, start...)
}

func test(t *testing.T, dir string, exit int, args ...string) combined.Saved {
	t.Helper()
	out := t.TempDir()
	args = append([]string{"test", "--verbose", "--downloads=false", "--out", out}, args...)
	cmd := exec.CommandContext(t.Context(), must(testbinary.Build()), args...)
	cmd.Dir = dir
	shown, err := cmd.CombinedOutput()
	t.Logf("%s", shown)
	if cmd.ProcessState.ExitCode() != exit {
		t.Fatalf("%v, want exit code %d", err, exit)
	}
	return must(combined.Load(out))
}

// count runs a test on one testbed. With more, the load of the machine would decide how many it starts.
func count(t *testing.T, dir string, exit int, args ...string) combined.Saved {
	t.Helper()
	return test(t, dir, exit, append([]string{"--parallel", "1"}, args...)...)
}

func expectAtMost(t *testing.T, saved combined.Saved, starts, operations int) {
	t.Helper()
	t.Logf("the test cost %+v", saved.Cost)
	if c := saved.Cost; c.Starts == 0 || c.Operations == 0 || c.Starts > starts || c.Operations > operations {
		t.Errorf("the test cost %+v, want at most %d starts and %d operations", c, starts, operations)
	}
}

func TestTheCostOfOneRoute(t *testing.T) {
	dir := project(t, "testdata/payout", nil)
	expectAtMost(t, count(t, dir, 0, curl("/payouts", `{"cents": 1}`, "npm", "start")...), 2, 120)
}

func TestTheCostOfARouteWithAJob(t *testing.T) {
	expectAtMost(t, count(t, jobs(t), 0, curl("/orders", `{"amount": 900}`, "node", "bullmq.js", "web")...), 8, 170)
}

func TestALostJobDoesNotWaitForTheSearch(t *testing.T) {
	saved := test(t, jobs(t), 1, curl("/orders", `{"amount": 900}`, "node", "halfway.js", "lost-job")...)
	hasSearched := func(s combined.Stage) bool { return s.Name == "all-orders" && s.NotRun == "" }
	if slices.ContainsFunc(saved.Stages, hasSearched) {
		t.Error("the whole search ran before the crash points")
	}
}

func TestAStartThatUndoesWorkIsFound(t *testing.T) {
	for _, mistake := range []string{"reopens", "forgets"} {
		t.Run(mistake, func(t *testing.T) {
			dir := jobs(t)
			must(0, os.Remove(filepath.Join(dir, "Procfile")))
			saved := test(t, dir, 1, curl("/orders", `{"amount": 900}`, "node", "halfway.js", mistake)...)
			if stage := saved.Verdict.Findings[0].Stage; stage != "kills" {
				t.Errorf("%s has failed, although only a restart shows the mistake", stage)
			}
		})
	}
}

func TestAFailedCrashPointCountsOnlyWithTheLauncher(t *testing.T) {
	for mistake, exit := range map[string]int{"unpaid": 1, "unpaid alone": 0} {
		t.Run(mistake, func(t *testing.T) {
			dir := jobs(t)
			must(0, os.Remove(filepath.Join(dir, "Procfile")))
			saved := count(t, dir, exit, curl("/orders", `{"amount": 900}`, "sh", "-c", "node halfway.js "+mistake+"; :")...)
			if exit == 1 {
				expectAtMost(t, saved, 2, 40) // the replay needs no start
			}
		})
	}
}

func TestNoLargeNumberSaysHowManyRowsToWrite(t *testing.T) {
	dir, seen := jobs(t), t.TempDir()
	must(0, os.Remove(filepath.Join(dir, "Procfile")))
	must(0, os.WriteFile(filepath.Join(dir, "labels.js"), must(os.ReadFile("testdata/labels.js")), 0o644))
	large := filepath.Join(seen, "large")
	t.Setenv("LARGE", large)
	test(t, dir, 0, "--schema", "schema.sql", "--allow", seen, "--curl", `curl localhost:3000/sheets --json '{"labels": 3}'`, "--", "node", "labels.js")
	if _, err := os.Stat(large); err == nil {
		t.Error("the test has asked for thousands of labels")
	}
}
