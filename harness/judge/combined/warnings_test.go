package combined

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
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

func TestADoubtAboutAWarningIsNoQuestionBesideThatWarning(t *testing.T) {
	for name, c := range map[string]struct {
		wouldWarn, warns string
		exit             int
	}{
		"the same warning":          {"someone-succeeds", "someone-succeeds", 0},
		"another warning":           {"someone-succeeds", "recovers", 5},
		"a doubt about worse harms": {"", "someone-succeeds", 5},
	} {
		doubting := searched("storm")
		doubting.Ask(result.Question{Kind: result.Unfinished, Text: "two keys got a 5xx", WouldWarn: c.wouldWarn})
		orders := schedule.Result{Schedules: 3, Complete: true, Afterwards: []schedule.Violation{{Invariant: c.warns, Minor: true, OfAnswer: true}}}
		v := Result{Stages: []Stage{{Name: "explore", Warns: true, Orders: &orders}, doubting}}.Judge()
		if v.Exit != c.exit {
			t.Errorf("%s: exit code %d, questions %+v", name, v.Exit, v.Questions)
		}
	}
}
