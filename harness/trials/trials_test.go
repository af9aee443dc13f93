package trials

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

func TestARunThatCouldNotJudgeTheExpectedInvariantIsRepeated(t *testing.T) {
	for status, want := range map[result.Status]struct {
		right         bool
		doubts, tries int
	}{
		result.Violated:     {true, 0, maxTries},
		result.Held:         {false, 0, maxTries},
		result.Inconclusive: {false, 1, maxUnjudged},
	} {
		var run verdict.Run
		run.Verdict.Findings = []verdict.Finding{
			{Invariant: "recovers", Status: status, Why: "this machine was too busy"},
			{Invariant: "resources-return", Status: result.Violated},
		}
		got := Trial{Invariant: "recovers"}.judge(run)
		if got.Right != want.right || len(got.Doubts) != want.doubts || got.mostTries() != want.tries {
			t.Errorf("%v: right %v, doubts %q, at most %d tries", status, got.Right, got.Doubts, got.mostTries())
		}
	}
}
