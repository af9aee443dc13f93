package guess

import (
	"github.com/idemstorm/idemstorm/harness/internal/rule/effect"
	"github.com/idemstorm/idemstorm/harness/internal/rule/guess/names"
)

// Work reports whether once is the likelier answer to the question about a place. It is always that for the main effect,
// and for a key that was claimed twice.
// Names may help here, because the user reads the recommendation.
func Work(d effect.Difference) bool {
	switch {
	case d.Main, d.Claim && d.More:
		return true
	case d.Store == effect.Calls:
		return d.Usual && d.Plain
	case d.Store == effect.Messages && d.More && d.Doubt != "":
		return d.Usual
	case d.ByOne && d.Own && !d.Taken: // it counts the attempts at its operation
		return false
	case d.OfAttempt, d.Column == "" && !d.Sum && !d.Carries && !d.Store.HoldsKeys() && names.Bookkeeping(d.Table, "", false):
		return false
	case d.Log:
		return true
	case d.Doubt != "":
		isCount := d.ByOne || d.Sum && d.Usual && !d.More // lost updates make a count jump
		return isCount && d.Existing && !d.Store.HoldsKeys() && !names.Bookkeeping(d.Table, d.Column, false)
	}
	return !d.BySize && !Harmless(d) && (d.Usual || !d.ByOne)
}
