package stages

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/probe/preflight"
)

func TestARefusalCountsAsChanceOnlyOnce(t *testing.T) {
	var test setup
	beginsAgain := func(r preflight.Repair) bool { return test.mayRepair([]preflight.Repair{r}) }
	byChance := preflight.Repair{Why: "A message did not get through, but later ones did."}
	if !beginsAgain(byChance) {
		t.Error("the first refusal ends the test")
	}
	if beginsAgain(byChance) {
		t.Error("a service that refuses after each start is started again and again")
	}
	if !beginsAgain(preflight.Repair{Line: "start: {tls: true}"}) {
		t.Error("a later repair with a line is lost")
	}
}
