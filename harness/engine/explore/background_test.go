package explore

import (
	"testing"

	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
)

func one(kind pgwire.Kind, tx byte, sql string) *pgwire.Step {
	return &pgwire.Step{Kind: kind, TxStatus: tx, Executes: []pgwire.Statement{{SQL: sql}}}
}

// If a job's BEGIN and COMMIT were recorded, those of requests would pass unheld too.
func TestBackgroundStatementsAreRecordedWithoutBeginAndCommit(t *testing.T) {
	var b OwnSteps
	b.Includes(one(pgwire.Extended, 'I', "UPDATE early SET at = 1"))
	b.Listen(true)
	for _, sql := range []string{"BEGIN", "UPDATE heartbeat SET at = 17", "COMMIT", "SELECT 1"} {
		b.Includes(one(pgwire.Extended, 'I', sql))
	}
	b.Listen(false)
	b.Includes(one(pgwire.Extended, 'I', "UPDATE late SET at = 1"))
	for sql, want := range map[string]bool{
		"UPDATE heartbeat SET at = 18": true, "UPDATE early SET at = 1": false, "UPDATE late SET at = 1": false, "BEGIN": false, "COMMIT": false,
		"INSERT INTO orders (id) VALUES (1)": false,
	} {
		if own, _ := b.Includes(one(pgwire.Extended, 'I', sql)); own == want {
			t.Errorf("%q recorded: %v", sql, !own)
		}
	}
}
