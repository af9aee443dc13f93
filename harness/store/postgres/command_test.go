package pgstore

import (
	"testing"

	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
)

func one(kind pgwire.Kind, tx byte, sql string) *pgwire.Step {
	return &pgwire.Step{Kind: kind, TxStatus: tx, Executes: []pgwire.Statement{{SQL: sql}}}
}

// A step may pass unheld only if its place in an order means nothing. In a transaction every statement counts, since it may take the snapshot.
func TestOnlyStepsThatNoOtherSessionSeesPassUnheld(t *testing.T) {
	for sql, want := range map[string]bool{
		"SELECT 1":                        true,
		"select 1;":                       true,
		"SELECT 1 AS ok":                  true,
		"SELECT version()":                true,
		"SET statement_timeout = '30s'":   true,
		"SET SESSION lock_timeout TO 100": true,
		"SET TIME ZONE 'UTC'":             true,
		"SHOW server_version":             true,
		"DEALLOCATE pdo_stmt_00000003":    true,
		"":                                true,
		"DISCARD ALL":                     true,
		"SELECT pg_advisory_unlock_all();\nCLOSE ALL;\nUNLISTEN *;\nRESET ALL;": true,
		"LISTEN jobs":            false,
		"SET search_path = shop": false,
		"SET ROLE shop":          false,
		"SET default_transaction_isolation = 'serializable'":                      false,
		"SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL SERIALIZABLE": false,
		"SET TRANSACTION ISOLATION LEVEL SERIALIZABLE":                            false,
		"SELECT place_order(1)":                                                   false,
		`SELECT "ok"()`:                                                           false,
		"SELECT ok()":                                                             false,
		"SELECT 1 FROM orders":                                                    false,
		"SELECT pg_advisory_lock(1)":                                              false,
		"NOTIFY jobs":                                                             false,
		"SELECT 1; DELETE FROM orders":                                            false,
		"BEGIN":                                                                   false,
		"UPDATE heartbeat SET at = 1":                                             false,
	} {
		for _, kind := range []pgwire.Kind{pgwire.Query, pgwire.Extended} {
			if got := Idle(one(kind, 'I', sql)); got != want {
				t.Errorf("%s %q: passes %v", kind, sql, got)
			}
			if Idle(one(kind, 'T', sql)) {
				t.Errorf("%s %q passes inside a transaction", kind, sql)
			}
		}
	}
}
