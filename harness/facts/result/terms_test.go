package result

import "testing"

func TestAnAcceptedHarmCoversOnlyItsTrigger(t *testing.T) {
	for _, c := range []struct {
		foundBy, stage    string
		hasFaults, covers bool
	}{
		{"explore", "explore", false, true},
		{"explore", "race", false, true},
		{"explore", "outage", true, true},
		{"explore", StageOfFailures, false, false},
		{StageOfFailures, StageOfFailures, false, true},
		{StageOfFailures, "outage", true, true},
		{StageOfFailures, "race", false, false},
		{"", StageOfFailures, false, true},
	} {
		terms := Terms{Accept: []Accepted{{Harms: []string{Doubled("orders")}, FoundBy: c.foundBy, Reason: "known"}}, AnyTrigger: c.hasFaults}
		if got := terms.Weigh(Violation{Harms: Doubled("orders")}, c.stage); (got.Accepted != "") != c.covers {
			t.Errorf("%+v: accepted as %q", c, got.Accepted)
		}
	}
}
