package observe

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

func TestWorkAtTheEndCountsAndAGoodbyeDoesNot(t *testing.T) {
	order, worker := effect.Change{Store: effect.Postgres, Table: "orders"}, effect.Change{Store: effect.Postgres, Table: "workers"}
	call := effect.Change{Store: effect.Calls, Table: "POST /charges"}
	kept, others := ofKnownTables([]effect.Change{worker, order, call, worker}, []effect.Window{{Changes: []effect.Change{order}}})
	if len(kept) != 2 || kept[0].Table != "orders" || len(others) != 2 || others[0].Table != "workers" {
		t.Errorf("kept %v, left out %v", kept, others)
	}
}
