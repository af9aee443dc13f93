package run

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
	"github.com/idemstorm/idemstorm/scenarios"
)

func TestAKillByItselfFollowsTheFirstAnswer(t *testing.T) {
	kill := fault.Spec{Kind: "replica-kill"}
	for want, faults := range map[int][]fault.Spec{17: {kill}, 32: {{Kind: "statement-delay"}, kill}} {
		s := scenarios.Scenario{Faults: faults}
		s.Workload.Phases = []workload.Phase{{Clients: 16, Keys: 48}}
		if got := operationsBeforeFaults(s); got != want {
			t.Errorf("%d faults strike after %d operations", len(faults), got)
		}
	}
}
