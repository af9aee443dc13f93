package scenarios

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/testbed/fault"
)

func TestOnlyTheOutagesOfAStoreStrikeNothingElse(t *testing.T) {
	for name, want := range map[string]bool{"redis-outage": true, "lock-expires": true, "outage": false, "crash": false, "storm": false} {
		s, err := Find(name)
		if err != nil {
			t.Fatal(err)
		}
		if s.StrikesOnly([]fault.Target{fault.Redis}) != want || s.StrikesOnly(nil) {
			t.Errorf("%s: want %v for Redis, and false for no part", name, want)
		}
	}
}
