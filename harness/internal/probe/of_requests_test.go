package probe

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
	"github.com/idemstorm/idemstorm/harness/internal/judge/duty"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/store/drivers"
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

func TestARaceIsOfItsRequestsIfEachHasWrittenWhatIsDoubled(t *testing.T) {
	for name, c := range map[string]struct {
		harm   string
		second schedule.Ended
		status int
		want   bool
	}{
		"both have inserted":     {harm: "archives", status: 201, want: true},
		"a worker's table":       {harm: "parcels", status: 201},
		"the second found a row": {harm: "archives", second: schedule.Ended{None: true}, status: 201},
		"the second has failed":  {harm: "archives", status: 500},
	} {
		s := &schedule.Schedule{Outcome: schedule.Outcome{Violated: []schedule.Violation{{Harms: "doubled " + c.harm}}}}
		for actor, ended := range []schedule.Ended{{}, c.second} {
			ended.Step = schedule.Step{Actor: actor, Writes: true, Store: drivers.Sources()[effect.Postgres].Steps}
			ended.Step.Footprint.Uses = []schedule.Use{{Of: "archives", As: schedule.Inserts}}
			answer := schedule.Answer{Actor: actor, Status: []int{201, c.status}[actor]}
			s.Steps = append(s.Steps, schedule.Taken{Ended: []schedule.Ended{ended}, Answers: []schedule.Answer{answer}})
		}
		effects := []duty.Effect{{Store: effect.Postgres, Table: "archives"}, {Store: effect.Postgres, Table: "parcels"}}
		if got := isDoubledByRequests(s, effects); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}
