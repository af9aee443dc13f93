package explore

import (
	"context"
	"testing"

	pgstore "github.com/idemstorm/idemstorm/harness/store/postgres"
	"github.com/idemstorm/idemstorm/harness/store/step"
	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
)

// isOwn describes a statement as PostgreSQL's driver does, and asks whether it belongs to a request.
func isOwn(o *OwnSteps, sql string) bool {
	s := &step.Step{}
	pgstore.Analyse(&pgwire.Step{Kind: pgwire.Extended, TxStatus: 'I', Executes: []pgwire.Statement{{SQL: sql}}}, s)
	return o.IncludesStep(context.Background(), s)
}

// If a job's BEGIN and COMMIT were recorded, those of requests would pass unheld too.
func TestBackgroundStatementsAreRecordedWithoutBeginAndCommit(t *testing.T) {
	var b OwnSteps
	isOwn(&b, "UPDATE early SET at = 1")
	b.Listen(true)
	for _, sql := range []string{"BEGIN", "UPDATE heartbeat SET at = 17", "COMMIT", "SELECT 1"} {
		isOwn(&b, sql)
	}
	b.Listen(false)
	isOwn(&b, "UPDATE late SET at = 1")
	for sql, want := range map[string]bool{
		"UPDATE heartbeat SET at = 18": true, "UPDATE early SET at = 1": false, "UPDATE late SET at = 1": false, "BEGIN": false, "COMMIT": false,
		"INSERT INTO orders (id) VALUES (1)": false,
	} {
		if own := isOwn(&b, sql); own == want {
			t.Errorf("%q recorded: %v", sql, !own)
		}
	}
}
