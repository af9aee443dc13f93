package combined

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
)

func TestAnAcceptedFindingSettlesOnlyItsOwnSuspicion(t *testing.T) {
	once := []string{"at-most-once"}
	byHarm, byCheck := result.Accepted{Harms: []string{"doubled orders"}, Reason: "later"}, result.Accepted{Checks: once, Reason: "later"}
	for name, c := range map[string]struct {
		suspicion result.Suspicion
		accepted  result.Accepted
		passes    bool
	}{
		"the same harm":   {result.Suspicion{Checks: once, Harms: "doubled orders"}, byHarm, true},
		"one more harm":   {result.Suspicion{Checks: once, Harms: "doubled mails; doubled orders"}, byHarm, false},
		"the whole check": {result.Suspicion{Checks: once, Harms: "doubled mails"}, byCheck, true},
		"another check":   {result.Suspicion{Checks: []string{"recovers"}}, byCheck, false},
		"after a restart": {result.Suspicion{Checks: once, Fault: true}, byHarm, false},
		"an old line":     {result.SavedSuspicion("at-most-once: twice", nil), byHarm, true},
	} {
		check := Stage{Name: "check", Fits: true, Suspected: []string{c.suspicion.Text}, Suspicions: []result.Suspicion{c.suspicion}}
		race := searched("explore", "at-most-once")
		race.Orders.Afterwards[0].Harms = "doubled orders"
		v := Result{Stages: []Stage{check, race}, Accept: []result.Accepted{c.accepted}}.Judge()
		if (v.Exit == result.ExitPassed) != c.passes || (len(v.Questions) == 0) != c.passes {
			t.Errorf("%s: exit code %d with %v", name, v.Exit, v.Questions)
		}
	}
}
