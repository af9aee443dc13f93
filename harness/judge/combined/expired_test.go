package combined

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

func TestAnExpiredKeyComesBeforeTheScheduleThatMetItByChance(t *testing.T) {
	for name, c := range map[string]struct {
		preemptions      int
		duplicate, first string
	}{
		"one after the other":    {0, "done", "variations"},
		"the retry was executed": {2, "in-flight", "variations"},
		"both have won the race": {1, "done", "explore"},
	} {
		doubled := schedule.Outcome{Answers: []string{"done", c.duplicate}, Violated: []schedule.Violation{{Invariant: "at-most-once"}}}
		late := verdict.Variation{Invariant: "at-most-once", Violation: &verdict.Violation{}}
		v := Result{Stages: []Stage{
			{Name: "check", Fits: true},
			{Name: "explore", Orders: &schedule.Result{Schedule: &schedule.Schedule{Preemptions: c.preemptions, Outcome: doubled}}},
			{Name: "variations", Varied: &verdict.Variations{Tried: []verdict.Variation{late}}},
		}}.Judge()
		if len(v.Findings) != 2 || v.Findings[0].Stage != c.first {
			t.Errorf("%s: %+v", name, v.Findings)
		}
	}
}
