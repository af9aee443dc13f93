package cause

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

func TestTheAdviceAfterALostAnswerDependsOnWhoWroteAndWhatTheClientWasTold(t *testing.T) {
	for name, c := range map[string]struct {
		actor, tries, executions int
		final, advice            string
	}{
		"a job":                  {actor: 1, tries: 1, executions: 1, final: "done", advice: jobRunsTwice},
		"a request that refuses": {tries: 2, final: "rejected", advice: doubtfulCommit},
	} {
		steps := []schedule.Step{{Actor: c.actor, Kind: schedule.Statement, SQL: "INSERT INTO invoices VALUES (1)", Writes: true}}
		point := schedule.CrashPoint{Step: 1, Fault: "cut-after", Tries: c.tries, Final: c.final}
		point.Outcome = schedule.Outcome{Executions: c.executions, Violated: []schedule.Violation{{Invariant: "at-most-once"}}}
		if got := OfCrash(steps, point); got.Advice != c.advice {
			t.Errorf("%s: %s", name, got)
		}
	}
}
