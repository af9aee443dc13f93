//go:build live

package live

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/loadgen"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/scenarios"
)

// carts is the target file of the cart service, which uses most of what a target file can describe.
func carts(t *testing.T, changes ...string) target.Target {
	t.Helper()
	program := built(t, "carts")
	here, err := filepath.Abs("testdata/carts")
	if err != nil {
		t.Fatal(err)
	}
	return targetOf(t, "testdata/carts/carts.yaml", append(changes, "./carts", program, "schema.sql", here+"/schema.sql", "pay.json", here+"/pay.json")...)
}

// Each key needs a cart of its own, each cart a session, and each session a Redis server.
func TestRequestsThatNeedOthersBeforeThemAreJudged(t *testing.T) {
	t.Parallel()
	for _, scenario := range []string{"answers", "race"} {
		if run := storm(t, carts(t), scenario); run.Verdict.Exit() != verdict.ExitHeld {
			t.Errorf("%s: %+v", scenario, complaints(run))
		}
	}
	run := storm(t, carts(t, `BROKEN: "false"`, `BROKEN: "true"`), "race")
	if len(violated(run)) == 0 || violated(run)[0] != "at-most-once" {
		t.Errorf("a service that pays for each duplicate: %+v", run.Verdict)
	}

	dir := t.TempDir()
	_, err := preflight.CheckAndPropose(t.Context(), explored, carts(t, "header Location", "data.id"), dir, func(preflight.CheckNote) {})
	if want := "setup[1].save.cart: POST /carts was answered 201 {}, where data.id has no value; write where it is"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("%v, want %s", err, want)
	}
	if log, err := os.ReadFile(filepath.Join(dir, "worker-1.log")); !strings.Contains(string(log), "the worker is ready") {
		t.Errorf("the log of the companion: %q, %v", log, err)
	}
}

func TestSetupRequestsCountTowardsTheLimitOfRequests(t *testing.T) {
	t.Parallel()
	race, err := scenarios.Find("race")
	if err != nil {
		t.Fatal(err)
	}
	race.Fit = false // or a busy machine gets fewer keys
	keys := 132      // each needs a cart; the log-ins of its two users come on top
	_, err = run.Run(t.Context(), explored, run.Options{
		Scenario: race, Target: carts(t), Seed: 1, Dir: filepath.Join(t.TempDir(), "run"), Limits: loadgen.Limits{Total: int64(keys) + 1},
	})
	if want := "it takes 134 requests for 132 keys, and --max-total allows 133 in all"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("%v, want %s", err, want)
	}
}

// A worker may do anything between two steps, so a pass needs schedules in which it is an actor.
func TestAnExplorationBesideACompanionOrdersItsSteps(t *testing.T) {
	t.Parallel()
	x := open(t, rig.Options{Target: carts(t)})
	result, err := x.Explore(t.Context(), explore.Options{Preemptions: 0})
	if err != nil || result.Exit() != verdict.ExitHeld || result.Jobs == 0 {
		t.Errorf("%v: %d schedules with jobs, %s, %q", err, result.Jobs, result.Sentence(), result.Open)
	}
}
