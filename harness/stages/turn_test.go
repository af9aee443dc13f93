package stages

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
)

func runThatFails(checks ...string) *verdict.Run {
	run := verdict.Run{Processes: 2}
	for _, id := range checks {
		run.Verdict.Findings = append(run.Verdict.Findings, verdict.Finding{Invariant: id, Status: result.Violated})
	}
	return &run
}

func TestOnlyDoubledOrLostWorkEndsATest(t *testing.T) {
	minor, both := combined.Stage{Run: runThatFails("executed-not-refused", "recovers", "someone-succeeds")}, combined.Stage{Run: runThatFails("someone-succeeds", "at-most-once")}
	accepted := []result.Accepted{{Checks: []string{"at-most-once"}, Reason: "known"}}
	if endsTest(nil, minor) || minor.Exit(nil) != verdict.ExitViolated || !endsTest(nil, both) || endsTest(accepted, both) {
		t.Error("only doubled or lost work that is not accepted may end the test")
	}
}
