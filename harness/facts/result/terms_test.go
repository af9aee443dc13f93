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

func TestAnAcceptedRaceDoesNotCoverAKeyWithoutARace(t *testing.T) {
	doubled := Violation{Harms: JoinNames(Doubled("orders"), Lost("mails")), AfterFailure: Lost("mails")}
	for foundBy, unknown := range map[string]int{"explore": 1, "race": 1, StageOfFailures: 0, "outage": 0} {
		accepted := []Accepted{{Harms: SplitNames(doubled.Harms), FoundBy: foundBy, Reason: "known"}}
		if _, got := Acceptance(accepted, Finding{Violation: doubled, Stage: "outage", AnyTrigger: true}); len(got) != unknown {
			t.Errorf("found by %s: %q is not accepted", foundBy, got)
		}
	}
}
