package run

import (
	"slices"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
	"github.com/idemstorm/idemstorm/scenarios"
)

func TestAScenarioThatWasNotRunIsNotCalledDamagedLater(t *testing.T) {
	o := Options{Dir: t.TempDir(), Scenario: scenarios.Scenario{Name: "pgbouncer", Invariants: []string{"at-most-once"}}}
	saved, err := notRun(o, postgres.ErrNoBouncer)
	if err != nil {
		t.Fatal(err)
	}
	again, err := Judge(o.Dir)
	if v := again.Verdict; err != nil || v.Partial || v.Exit() != verdict.ExitInconclusive || !slices.Equal(v.Doubts, saved.Doubts) {
		t.Errorf("%v: %+v", err, v)
	}
}
