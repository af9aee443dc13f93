//go:build live

package live

import (
	"path/filepath"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/scenarios"
)

// A worker that dies between the payout and the end of its job must neither pay again nor take the money again.
func TestAJobThatComesAgainIsFound(t *testing.T) {
	t.Parallel()
	s, err := scenarios.Find("worker-dies")
	if err != nil {
		t.Fatal(err)
	}
	for once, exit := range map[string]int{"all": verdict.ExitHeld, "payout": verdict.ExitViolated, "nothing": verdict.ExitViolated} {
		t.Run("once "+once, func(t *testing.T) {
			t.Parallel()
			service := targetOf(t, "testdata/jobs/jobs.yaml", "./jobs", built(t, "jobs"), "ONCE: all", "ONCE: "+once)
			run, err := run.Run(t.Context(), explored, run.Options{Scenario: s, Target: service, Seed: 1, Dir: filepath.Join(t.TempDir(), "run")})
			if err != nil {
				t.Fatal(err)
			}
			if run.Verdict.Exit() != exit {
				t.Errorf("exit code %d, want %d: %q %+v", run.Verdict.Exit(), exit, run.Verdict.Doubts, run.Windows)
			}
			if len(run.Windows) != 1 || run.Windows[0].Hits != 3 { // it takes a job, pays, and ends the job
				t.Errorf("it was not killed after each of its three writes: %+v", run.Windows)
			}
		})
	}
}
