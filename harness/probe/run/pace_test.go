package run

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/scenarios"
)

func TestASlowRouteAmongSeveralGetsFewerKeysAndKeepsItsCommand(t *testing.T) {
	file := filepath.Join(t.TempDir(), "idemstorm.yaml")
	if err := os.WriteFile(file, []byte("version: 6\nrequest: {path: /pay}\nstart: {command: [sh]}\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	service, err := target.Load(file)
	if err != nil {
		t.Fatal(err)
	}
	race, err := scenarios.Find("race")
	if err != nil {
		t.Fatal(err)
	}
	for _, isRoute := range []bool{true, false} {
		o := Options{Scenario: race, Target: service, Dir: t.TempDir(), Again: "again", Among: isRoute}
		r := run{Options: o, bed: &testbed.Testbed{}, facts: o.newFacts()}
		err := r.fitScenario(scenarios.Pace{Request: time.Second})
		hasFewer := r.Scenario.Workload.Phases[0].Keys < race.Workload.Phases[0].Keys
		if err != nil || hasFewer != isRoute || r.facts.Reproduce != o.Again {
			t.Errorf("route = %v: fewer keys = %v, %q, %v", isRoute, hasFewer, r.facts.Reproduce, err)
		}
	}
	t.Run("unless a pass rests on them", func(t *testing.T) {
		o := Options{Scenario: race, Target: service, Dir: t.TempDir(), Among: true, lender: &Lender{AllKeys: true}}
		r := run{Options: o, bed: &testbed.Testbed{}, facts: o.newFacts()}
		err := r.fitScenario(scenarios.Pace{Request: time.Second})
		for i, written := range race.Workload.Phases {
			got := r.input.Spec.Phases[i]
			if err != nil || got.Keys != written.Keys || got.Bound <= written.Bound || r.namesPlan() {
				t.Errorf("%+v, %v", got, err)
			}
		}
	})
}
