package invariant

import (
	"slices"
	"testing"

	"github.com/idemstorm/idemstorm/harness/internal/rule/effect"
	"github.com/idemstorm/idemstorm/harness/verdict"
)

func TestNothingRecommendsLosingAMessage(t *testing.T) {
	for _, repeated := range []bool{false, true} {
		q := questionAbout(effect.Difference{
			Place: effect.Place{Table: effect.MessagesTo + "payments"}, Store: effect.Messages, Class: effect.Ambiguous, Usual: true, More: repeated,
		}, effect.Declared{})
		if len(q.Fixes) != 2 || slices.ContainsFunc(q.Fixes, func(f verdict.Fix) bool { return f.Recommended }) != repeated {
			t.Errorf("repeated: %v: %+v", repeated, q.Fixes)
		}
	}
}
