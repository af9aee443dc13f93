package probe

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
)

func TestWorkThatIsDoubledBeforeTheJobsDoesNotRestOnTheWorkers(t *testing.T) {
	doubled := schedule.Outcome{Violated: []schedule.Violation{{Invariant: "at-most-once"}}}
	found := &schedule.Result{Schedule: &schedule.Schedule{Outcome: doubled}, Outcomes: []schedule.OutcomeCount{{Outcome: doubled}}}
	for _, before := range []bool{true, false} {
		o := Outcome{Stage: combined.Stage{Orders: found}, DoubledBeforeJobs: before}
		if got := o.IsOfRequestsAlone(); got != before {
			t.Errorf("doubled before the jobs: %v; of the requests alone: %v", before, got)
		}
	}
}
