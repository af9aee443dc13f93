package exploration

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/internal/facts/history"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
)

func TestWorkIsOfTheRequestsOnlyIfItIsDoubledBeforeTheJobsRun(t *testing.T) {
	twoHolds := []schedule.Violation{{
		Invariant: "at-most-once", Harms: "doubled holds", Witness: &schedule.Witness{Rows: []history.Row{{Table: "holds"}}},
	}}
	for name, c := range map[string]struct {
		controls, passed, failed changeCounts
		ofRequests               bool
	}{
		"more than in the controls":      {changeCounts{"holds": 1}, nil, changeCounts{"holds": 2}, true},
		"more than in a passed schedule": {changeCounts{"holds": 2}, changeCounts{"holds": 1}, changeCounts{"holds": 2}, true},
		"a job has added the second row": {changeCounts{"holds": 1}, nil, changeCounts{"holds": 1}, false},
		"another table has more":         {changeCounts{"holds": 1, "log": 1}, nil, changeCounts{"holds": 1, "log": 2}, false},
	} {
		var x Exploration
		ofControls := func() changeCounts { return c.controls }
		x.beforeJobs.note(c.passed, nil, ofControls)
		x.beforeJobs.note(c.failed, twoHolds, ofControls)
		if got := DoubledBeforeJobs(&x, &schedule.Schedule{Outcome: schedule.Outcome{Violated: twoHolds}}); got != c.ofRequests {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
