package explore

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/wire"
	mysqlwire "github.com/idemstorm/idemstorm/harness/wire/mysql"
)

func TestACommitThatMySQLHasGotSavesTheWorkOfAJob(t *testing.T) {
	for sql, reverted := range map[string]bool{"COMMIT": false, "UPDATE payouts SET sent = 1": true} {
		e := mysqlEnding(&mysqlwire.Step{SQL: sql, InTx: true}, mysqlwire.Outcome{End: wire.InFlight, InTx: true})
		if e.failed || e.open || e.reverted != reverted {
			t.Errorf("%s, cut in flight: %+v", sql, e)
		}
	}
}
