package explore

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// A pool refills itself in the background, and then hands out another connection than it did when a schedule was first played.
func TestAStepIsTheSameWhicheverConnectionItGoesBy(t *testing.T) {
	first := schedule.Step{Actor: 1, Conn: 3, Kind: schedule.Statement, SQL: "begin"}
	again := first
	again.Conn = 1
	if stepID(first) != stepID(again) {
		t.Errorf("%q and %q", stepID(first), stepID(again))
	}
	for _, other := range []schedule.Step{{Actor: 0, Kind: schedule.Statement, SQL: "begin"}, {Actor: 1, Kind: schedule.Commit, SQL: "begin"}, {Actor: 1, Kind: schedule.Statement, SQL: "commit"}} {
		if stepID(other) == stepID(first) {
			t.Errorf("%+v is taken for %+v", other, first)
		}
	}
}
