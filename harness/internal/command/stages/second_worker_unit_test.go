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
