package pairs

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

func TestATrialThatBreaksARuleOfTheTargetFileIsHarmful(t *testing.T) {
	for _, c := range []struct {
		rule evidence.AlwaysRows
		want bool
	}{
		{evidence.AlwaysRows{}, false},
		{evidence.AlwaysRows{Count: 1}, true},
		{evidence.AlwaysRows{Failed: "division by zero"}, true},
	} {
		var facts invariant.ScheduleFacts
		facts.Evidence.Always = []evidence.AlwaysRows{c.rule}
		if got := isHarmful(facts); got != c.want {
			t.Errorf("%+v is harmful: %v, want %v", c.rule, got, c.want)
		}
	}
}
