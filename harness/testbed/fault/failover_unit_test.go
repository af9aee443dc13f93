package fault

import (
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
)

func TestOnlyAStatedWeaknessHasALossWindow(t *testing.T) {
	second := time.Second
	for _, c := range []struct {
		spec    Spec
		standby postgres.Replication
		want    bool
	}{
		{Spec{Kind: "failover", Lag: second}, postgres.Asynchronous, true},
		{Spec{Kind: "failover", Lag: second}, postgres.Synchronous, false},
		{Spec{Kind: "postgres-crash-unsynced", Lag: second}, "", true},
		{Spec{Kind: "postgres-kill"}, postgres.Asynchronous, false},
	} {
		window, ok := c.spec.LossWindow(c.standby)
		if ok != c.want || ok && window != second+LossMargin {
			t.Errorf("%s with %q: %v %v", c.spec.Kind, c.standby, window, ok)
		}
	}
}
