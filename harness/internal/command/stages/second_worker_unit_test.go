package stages

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
	"github.com/idemstorm/idemstorm/harness/internal/probe"
)

func TestAWrongAnswerInARaceOfRequestsDoesNotRestOnTheWorkers(t *testing.T) {
	found := func(check string, setup map[string]string) *schedule.Result {
		outcome := schedule.Outcome{Violated: []schedule.Violation{{Invariant: check}}}
		return &schedule.Result{Schedule: &schedule.Schedule{Setup: setup, Outcome: outcome}, Outcomes: []schedule.OutcomeCount{{Outcome: outcome}}}
	}
	unordered := found("someone-succeeds", nil)
	unordered.SetDoubts(verdict.Ask(verdict.Question{Kind: verdict.LateWork, Text: "a companion was not ordered"}))
	for r, want := range map[*schedule.Result]bool{
		found("someone-succeeds", nil): true, found("at-most-once", nil): false, unordered: false, nil: false,
		found("someone-succeeds", map[string]string{"job": "mail"}): false,
	} {
		if (probe.Outcome{Stage: combined.Stage{Orders: r}}).IsOfRequestsAlone() != want {
			t.Errorf("%+v: want %v", r, want)
		}
	}
}

func TestWorkThatAFaultOfTheRequestLosesDoesNotRestOnTheWorkers(t *testing.T) {
	const ofRequest, ofJob = 1, 2
	for _, c := range []struct {
		check string
		step  int
		want  bool
	}{{"acked-durable", ofRequest, true}, {"acked-durable", ofJob, false}, {"at-most-once", ofRequest, false}} {
		point := schedule.CrashPoint{Step: c.step, Outcome: schedule.Outcome{Violated: []schedule.Violation{{Invariant: c.check}}}}
		r := &schedule.CrashResult{Steps: []schedule.Step{{Actor: 0}, {Actor: 1}}, Points: []schedule.CrashPoint{{Step: ofJob}, point}}
		if (probe.Outcome{Stage: combined.Stage{Crashes: r}}).IsOfRequestsAlone() != c.want {
			t.Errorf("%+v", c)
		}
	}
}
