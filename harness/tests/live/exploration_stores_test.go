//go:build live

package live

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
	"github.com/idemstorm/idemstorm/scenarios"
)

// cached is the target file of a service that claims in memcached and pays in PostgreSQL.
func cached(t testing.TB, claim string) target.Target {
	t.Helper()
	return targetOf(t, "testdata/cached/cached.yaml", "./cached", built(t, "cached"), "CLAIM: add", "CLAIM: "+claim)
}

// The harness has no client for memcached. It sees when a request is sent and when it is answered, and that is enough to put it into the schedule.
func TestARaceInAStoreOfAnyKindIsFound(t *testing.T) {
	t.Parallel()
	for claim, exit := range map[string]int{"get-then-set": verdict.ExitViolated, "add": verdict.ExitHeld} {
		t.Run(claim, func(t *testing.T) {
			x := open(t, rig.Options{Target: cached(t, claim)})
			got, err := x.Explore(t.Context(), explore.Options{Preemptions: explore.Rising, Symmetry: true, Reduce: true})
			if err != nil {
				t.Fatal(err)
			}
			if got.Exit() != exit {
				t.Fatalf("%s: %q", got.Sentence(), got.Open)
			}
			if exit == verdict.ExitHeld {
				return
			}
			if !slices.ContainsFunc(got.Schedule.Steps, func(s schedule.Taken) bool { return s.Step.SQL == "get lock:? in CACHE" }) {
				t.Errorf("the counterexample does not show the question to the store: %+v", shape(got.Schedule))
			}
			replaysService(t, got.Schedule)
		})
	}
}

// The faults of stores-outage reach the store, and the claim of a request that failed blocks its key until it expires.
func TestAStoreOfAnyKindIsStormed(t *testing.T) {
	t.Parallel()
	s, err := scenarios.Find("stores-outage")
	if err != nil {
		t.Fatal(err)
	}
	s.Workload.Phases, s.Faults = slices.Clone(s.Workload.Phases[:1]), slices.Clone(s.Faults[:2]) // while the store is out of reach
	run, err := run.Run(t.Context(), explored, run.Options{Scenario: s, Target: cached(t, "add"), Seed: 1, Dir: filepath.Join(t.TempDir(), "run")})
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range run.Verdict.Findings {
		if f.Invariant == "at-most-once" && f.Status != result.Held {
			t.Errorf("%s: %s %+v", f.Invariant, f.Status, f.Violations)
		}
	}
	for _, w := range run.Windows {
		if strings.Contains(w.On, string(fault.Store)) && w.Hits == 0 {
			t.Errorf("%s on %s struck nothing", w.Kind, w.On)
		}
	}
}
