package guess

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/internal/rule/effect"
)

func TestNobodyIsAdvisedToIgnoreTheLostUpdatesOfABalance(t *testing.T) {
	for column, want := range map[string]bool{"balance": true, "hits": false} {
		lost := effect.Difference{
			Place: effect.Place{Table: "accounts", Column: column}, Class: effect.Ambiguous, Doubt: "It moves in steps of one.",
			Sum: true, Usual: true, Existing: true,
		}
		if Work(lost) != want {
			t.Errorf("%s is work: %v", column, !want)
		}
	}
}
