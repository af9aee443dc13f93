package exploration

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
)

func TestALostUpdateLeadsAndNotWhatTheRetryAfterItsSuccessDoubles(t *testing.T) {
	active := effect.Difference{Place: effect.Place{Table: "pledges", Column: "status"}, Class: effect.Effect, Existing: true}
	mayCount := effect.Difference{Place: effect.Place{Table: "stats", Column: "n"}, Existing: true}
	noKey := effect.Difference{Place: effect.Place{Table: "keys"}, Class: effect.Effect}
	letter := effect.Difference{Place: effect.Place{Table: "letters"}, Class: effect.Effect, More: true}
	for name, c := range map[string]struct {
		before, after effect.Difference
		hides         bool
	}{
		"a lost update":            {active, letter, true},
		"a lost record of the key": {noKey, letter, false},
		"a loss without a proof":   {mayCount, letter, false},
		"a loss that stays":        {active, active, false},
	} {
		if got := hidesLoss([]effect.Difference{c.before}, []effect.Difference{c.after}); got != c.hides {
			t.Errorf("%s: hidden is %v", name, got)
		}
	}
}
