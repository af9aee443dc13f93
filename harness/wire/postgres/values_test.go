//go:build live

package pgwire_test

import (
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5"
)

func TestAnOutcomeHasTheFirstRowAndTheParametersInEveryProtocol(t *testing.T) {
	r := &recorder{}
	s := newFixture(t, r)
	const sql = "SELECT EXISTS (SELECT WHERE false), $1::int8 * n AS cents, 1.50 AS price, NULL::text AS state FROM generate_series(1, 3) n"
	for mode, bound := range map[pgx.QueryExecMode]string{
		pgx.QueryExecModeCacheStatement: "[-7]", pgx.QueryExecModeDescribeExec: "[-7]", pgx.QueryExecModeExec: "[-7]",
		pgx.QueryExecModeSimpleProtocol: "[]",
	} {
		for range 2 { // the second time, the statement is known
			rows, _ := s.proxied.Query(s.ctx, sql, mode, -7)
			if rows.Close(); rows.Err() != nil {
				t.Fatal(rows.Err())
			}
			o := r.last(t, "SELECT EXISTS").outcome
			if got := fmt.Sprint(o.Row, o.Bound); got != "[{exists false} {cents -7} {price 1.50} {state NULL}] "+bound {
				t.Errorf("%v: %s", mode, got)
			}
		}
	}
}
