package mysqlstore

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/store/step/durable"
	"github.com/idemstorm/idemstorm/harness/wire"
	mysqlwire "github.com/idemstorm/idemstorm/harness/wire/mysql"
)

func TestACommitThatMySQLHasGotSavesTheWork(t *testing.T) {
	for sql, want := range map[string]durable.State{"COMMIT": durable.Committed, "UPDATE payouts SET sent = 1": durable.Undone} {
		if got := after(&mysqlwire.Step{SQL: sql, InTx: true}, mysqlwire.Outcome{End: wire.InFlight, InTx: true}); got != want {
			t.Errorf("%s, cut in flight, leaves the state %v; want %v", sql, got, want)
		}
	}
}
