package invariant_test

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

func TestWorkThatFollowsItsAcknowledgementIsMissingOnlyAfterAFault(t *testing.T) {
	early := invariant.AnsweredUnsaved(contract.StatusAcknowledged)
	facts := invariant.ScheduleFacts{Promised: true, Unsaved: []int{contract.StatusAcknowledged}}
	if got := invariant.JudgeSchedule(contract.Contract{}, nil, facts).Violated; len(got) != 1 || got[0].Sentence != early.Sentence {
		t.Errorf("without a fault: %v", got)
	}
	facts.Events = []history.Event{{Fault: &history.Fault{ID: 1, Phase: history.FaultBegan}}}
	if got := invariant.JudgeSchedule(contract.Contract{}, nil, facts).Violated; len(got) != 2 {
		t.Errorf("after a fault: %v", got)
	}
}
