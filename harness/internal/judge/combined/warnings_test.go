package combined

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
)

func TestAWarningPassesOnlyAStageThatWentOn(t *testing.T) {
	answer := schedule.Violation{Invariant: "recovers", Minor: true, OfAnswer: true}
	stuck := schedule.Violation{Invariant: "recovers"}
	for name, c := range map[string]struct {
		violated        []schedule.Violation
		warns, searched bool
		exit            int
	}{
		"a wrong answer":              {[]schedule.Violation{answer}, true, true, 0},
		"a strict test":               {[]schedule.Violation{answer}, false, true, 1},
		"a search that has stopped":   {[]schedule.Violation{answer}, true, false, 5},
		"a failure of the same check": {[]schedule.Violation{answer, stuck}, true, true, 1},
	} {
		orders := schedule.Result{Schedules: 3, Complete: c.searched, Afterwards: c.violated}
		v := Result{Stages: []Stage{{Name: "explore", Warns: c.warns, Orders: &orders}}}.Judge()
		if v.Exit != c.exit || len(v.Findings) != len(c.violated) || v.Findings[0].Warning != c.warns {
			t.Errorf("%s: exit code %d, findings %+v", name, v.Exit, v.Findings)
		}
	}
}
