//go:build live

package live

import (
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
)

// The processes are started again, and keep every promise about keys. The clients of a crashed process got no answer.
func TestACrashWithoutAFaultIsAViolationAndIsShownWithTheLog(t *testing.T) {
	t.Parallel()
	run := storm(t, orders(t, inTransaction, "[./orders, -mode, crash]"), "race")
	if got := violated(run); !slices.Contains(got, "stays-up") || slices.Contains(got, "at-most-once") {
		t.Fatalf("violated %v: %+v", got, run.Verdict)
	}
	if len(run.Crashes) == 0 || run.Processes != 2 {
		t.Fatalf("%d processes, crashes %+v", run.Processes, run.Crashes)
	}
	if c := run.Crashes[0]; c.Code != 2 || c.Restarted == 0 || c.Times < c.Restarted || !strings.Contains(c.Lines[0], "out of paper") {
		t.Errorf("%+v", c)
	}

	// The reduced search ends before the twentieth order.
	search, err := open(t, rig.Options{Target: orders(t, inTransaction, "[./orders, -mode, crash]")}).Explore(t.Context(),
		explore.Options{Preemptions: schedule.Unbounded, Symmetry: true, KeepGoing: true})
	if err != nil {
		t.Fatal(err)
	}
	found := search.Afterwards
	if search.Schedule != nil {
		found = append(found, search.Schedule.Outcome.Violated...)
	}
	if search.Exit() != verdict.ExitViolated || len(found) == 0 || found[0].Invariant != "stays-up" || !strings.Contains(found[0].Sentence, "out of paper") {
		t.Errorf("%s: %+v, %+v", search.Sentence(), found, search.Outcomes)
	}
}
