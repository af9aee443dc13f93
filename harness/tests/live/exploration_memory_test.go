//go:build live

package live

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
)

// furtherSearch is what the command explore does.
func furtherSearch(t *testing.T, o rig.Options) schedule.Result {
	t.Helper()
	search := explore.Options{Preemptions: schedule.Unbounded, Symmetry: true, Reduce: true}
	x := open(t, o)
	result, err := x.Explore(t.Context(), search)
	if err == nil {
		result, err = x.Further(t.Context(), search, result)
	}
	if err != nil {
		t.Fatal(err)
	}
	return result
}

// inMemory is a service of testdata/memory. locked is yes, no or forgets.
func inMemory(t *testing.T, command, locked string) rig.Options {
	t.Helper()
	folder, err := filepath.Abs("testdata/memory")
	if err != nil {
		t.Fatal(err)
	}
	changes := []string{"/usr/bin/python3, app.py", command, "dir: .", "dir: " + folder, `"no"`, `"` + locked + `"`}
	return rig.Options{Target: targetOf(t, "testdata/memory/memory.yaml", changes...)}
}

// No statement separates the lines that look for a key and save it. The service in Python does both in one line.
func TestRequestsThatMeetInMemoryAreExplored(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ command, line string }{
		"Python": {"/usr/bin/python3, app.py", "(write) self.asked[key]"},
		"Ruby":   {"/usr/bin/ruby, app.rb", "MADE << payment"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			// This is the search of Further, which has little time, and takes a slow request for one that waits for a lock.
			o := inMemory(t, c.command, "no").FromSetup(map[string]string{"shared": "true", "memory": "true"})
			o.Quiet = quietFor
			found := search(t, open(t, o), explore.Options{Preemptions: 1, Symmetry: true, Reduce: true})
			if found.Schedule == nil || !found.Schedule.Outcome.Breaks("at-most-once") {
				t.Fatalf("%s: %q", found.Sentence(), found.Open)
			}
			if steps := strings.Join(shape(found.Schedule), "\n"); strings.Count(steps, c.line) != 2 {
				t.Errorf("the schedule does not show %q:\n%s", c.line, steps)
			}
			if right := furtherSearch(t, inMemory(t, c.command, "yes")); right.Exit() == verdict.ExitViolated || right.OneProcess == 0 {
				t.Errorf("with a lock: %s, %d schedules in one process", right.Sentence(), right.OneProcess)
			}
		})
	}
}

// The service forgets its keys while its lines are traced. So only the search with hooks fails, in its first schedule.
func TestFurtherLoadsTheHooksAndReturnsWhatItFinds(t *testing.T) {
	t.Parallel()
	found := furtherSearch(t, inMemory(t, "/usr/bin/python3, app.py", "forgets"))
	if found.Schedule == nil || !found.Schedule.Outcome.Breaks("at-most-once") || found.Schedule.Setup["memory"] != "true" {
		t.Errorf("%s: %q", found.Sentence(), found.Open)
	}
}

func TestRequestsToOneProcessAreExploredAfterBalances(t *testing.T) {
	t.Parallel()
	if got := furtherSearch(t, rig.Options{Target: orders(t, checkThenInsert, inTransaction)}); got.Exit() != verdict.ExitHeld || got.OneProcess == 0 {
		t.Errorf("%s, %d schedules in one process", got.Sentence(), got.OneProcess)
	}
}
