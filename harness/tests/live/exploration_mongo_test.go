//go:build mongo

package live

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/crashes"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/probe/run"
)

func TestAServiceOnMongoDBIsJudged(t *testing.T) {
	for mode, want := range map[string]struct {
		run, explored int
		says          string
	}{
		"right":       {verdict.ExitHeld, verdict.ExitHeld, ""},
		"takes-first": {verdict.ExitViolated, verdict.ExitViolated, "cents"},
		"upsert":      {verdict.ExitViolated, verdict.ExitInconclusive, "no unique index"},
	} {
		t.Run(mode, func(t *testing.T) {
			race := shortRace(t)
			if mode == "upsert" { // the race is inside one command, where no proxy can hold it
				race.Workload.Phases[0].Keys = 400
			}
			service := targetOf(t, "testdata/documents/documents.yaml", "./documents", built(t, "documents"), "MODE: right", "MODE: "+mode)
			run, err := run.Run(t.Context(), explored, run.Options{Scenario: race, Target: service, Seed: 1, Dir: filepath.Join(t.TempDir(), "run")})
			if err != nil {
				t.Fatal(err)
			}
			if run.Verdict.Exit() != want.run {
				t.Errorf("the run ends with %d, want %d: %q", run.Verdict.Exit(), want.run, run.Verdict.Doubts)
			}
			got, err := open(t, rig.Options{Target: service}).Explore(t.Context(), explore.Options{Preemptions: 1, Symmetry: true, Reduce: true})
			if err != nil {
				t.Fatal(err)
			}
			says := strings.Join(got.Open, "\n")
			if got.Schedule != nil {
				says = got.Schedule.Outcome.Violated[0].Sentence
			}
			if got.Exit() != want.explored || !strings.Contains(says, want.says) {
				t.Errorf("the exploration ends with %d and %q, want %d and %q", got.Exit(), says, want.explored, want.says)
			}
		})
	}
}

// MongoDB keeps the transaction of a process that was killed, and its retry has to wait for that.
func TestAnAbandonedTransactionInMongoDBIsNoViolation(t *testing.T) {
	t.Parallel()
	program := built(t, "documents")
	service := targetOf(t, "testdata/documents/documents.yaml", "./documents", program, "MODE: right", "MODE: transaction",
		"mongod,", "mongod, --replSet, one,", `/shop"`, `/shop?directConnection=true"`, "request:", "schema: {command: ["+program+", initiate]}\nrequest:")
	got, err := open(t, rig.Options{Target: service}).Crash(t.Context(), crashes.Options{Faults: []string{"kill-server"}})
	if err != nil || got.Exit() != verdict.ExitHeld {
		t.Errorf("%v: %+v", err, got)
	}
}
