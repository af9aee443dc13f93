package rig

import (
	"context"
	"fmt"
	"strings"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/target"
)

// namedRowsSQL gives rows that name only a key or a token the columns that the judge expects, of one user and one endpoint.
const namedRowsSQL = `SELECT name AS key, 1 AS "user", '%s' AS endpoint, id AS execution, id, "row" FROM (%s) AS named`

// openJudge prepares the judge of schedules. For rows that name only a key or a token it asks the database which columns evidence.executions has, and
// wraps the query.
func (x *Rig) openJudge(ctx context.Context) (err error) {
	e := x.Bed.Target.Evidence
	x.Judge = &explore.Judge{
		Contract: x.Contract, Queries: e.Queries(), DSN: x.Bed.PostgresDSN(), Route: x.Endpoint.Name(), RowName: x.Bed.Target.RowName, Recovery: x.Contract.Recovery,
		Rows: x.Endpoint.Effect.Rows,
	}
	if x.Bed.Provider != nil {
		x.Judge.Provider = x.Bed.Provider.URL()
	}
	if x.CountsCalls() {
		x.Judge.Once = x.OnceCallsSince
		x.Bed.Ledger.Identify(x.Made.findIn)
	}
	if e.By == target.ByOperation {
		if x.Judge.DSN == "" { // that would lead to the user's own server
			return fmt.Errorf("%s: evidence.by: operation needs PostgreSQL; write key or token", x.Opts.Target.File())
		}
		return nil
	}
	if len(e.Sources()) == 0 { // the controls may find a table
		x.Judge.DSN, x.Judge.Scope, x.Judge.NoExecutions = x.Bed.EvidenceDSN(), x.Endpoint.Scope, true
		return nil
	}
	source := e.Sources()[0]
	if source == target.SourceProvider {
		x.Judge.Provider = "" // its charges are the executions
	}
	if x.Bed.PostgresDSN() == "" || source != target.SourceSQL {
		x.Judge.DSN, x.Judge.Scope = x.Bed.EvidenceDSN(), x.Endpoint.Scope
		x.Judge.Named = func(ctx context.Context, name string) ([]evidence.Execution, error) {
			if source != target.SourceSQL {
				return x.listed(ctx, source, name)
			}
			return evidence.FromSQL(ctx, x.Judge.DSN, e.Executions, string(e.By), []string{name})
		}
		if _, err := x.Judge.Named(ctx, ""); err != nil {
			return fmt.Errorf("%s: evidence.%s: %w", x.Opts.Target.File(), source, err)
		}
		return nil
	}
	conn, err := evidence.Connect(ctx, x.Bed.PostgresDSN())
	if err != nil {
		return fmt.Errorf("connect past the proxies: %w", err)
	}
	defer evidence.Release(ctx, conn)
	query, err := evidence.Describe(ctx, conn, e.Executions, string(e.By))
	if err != nil {
		return fmt.Errorf("%s: evidence.executions: %w", x.Opts.Target.File(), err)
	}
	x.Judge.Queries.Orders = fmt.Sprintf(namedRowsSQL, strings.ReplaceAll(x.Endpoint.Scope, "'", "''"), query.Named(string(e.By)))
	return nil
}
