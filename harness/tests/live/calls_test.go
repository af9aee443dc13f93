//go:build live

package live

import (
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/crashes"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/target"
)

// calling is the target file of a service that calls another one in some way.
func calling(t *testing.T, how string, changes ...string) target.Target {
	t.Helper()
	return targetOf(t, "testdata/outside/outside.yaml", append(changes, "./outside", built(t, "outside"), "with-key", how)...)
}

func TestAKeyThatIsPassedOnNeedsItsUser(t *testing.T) {
	t.Parallel()
	for name, changes := range map[string][]string{"calls": nil, "provider": {"calls: ", "  provider: {env: BANK_URL} # "}} {
		if got := violated(storm(t, calling(t, "without-user", changes...), "answers")); !slices.Contains(got, "acked-durable") {
			t.Errorf("%s, without the user: violated %q", name, got)
		}
		if got := complaints(storm(t, calling(t, "with-key", changes...), "answers")); len(got) > 0 {
			t.Errorf("%s, with the user: %+v", name, got)
		}
	}
}

func TestLateCallsWithoutAKeyAreCounted(t *testing.T) {
	t.Parallel()
	for how, twice := range map[string]bool{"late": false, "late-twice": true} {
		late := calling(t, how, "name: outside", "name: outside\neffects_within: 1500ms")
		if got := violated(storm(t, late, "race")); slices.Contains(got, "at-most-once") != twice {
			t.Errorf("%s, race: violated %q", how, got)
		}
		got, err := open(t, rig.Options{Target: late}).Explore(t.Context(), explore.Options{Symmetry: true})
		if err != nil || (got.Exit() == 1) != twice {
			t.Errorf("%s, explored: %s: %v", how, got.Sentence(), err)
		}
	}
}

func TestAnEqualFieldDoesNotExcuseASecondCall(t *testing.T) {
	t.Parallel()
	run := storm(t, calling(t, "without-key"), "race")
	if !slices.Contains(violated(run), "at-most-once") || !strings.Contains(strings.Join(run.Verdict.Assumed, ""), "key: operation_id") {
		t.Errorf("violated %q, assumed %q", violated(run), run.Verdict.Assumed)
	}
}

func TestAnswersRememberKeysAcrossProcesses(t *testing.T) {
	t.Parallel()
	clean(t, searchService(t, rig.Options{Target: calling(t, "with-key")}, false))

	changing := calling(t, "with-changing-body", "name: outside", "name: outside\nrecovers_within: 1s")
	got, err := open(t, rig.Options{Target: changing}).Crash(t.Context(), crashes.Options{Faults: []string{"cut-after"}})
	if err != nil || !slices.ContainsFunc(got.Points, func(p schedule.CrashPoint) bool { return p.Outcome.Breaks("recovers") }) {
		t.Errorf("each retry is refused for its other parameters, but: %s: %v", got.Sentence(), err)
	}
}
