package pgstore

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/store/statement"
	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
)

func stepOf(kind pgwire.Kind, tx byte, sql string) *pgwire.Step {
	return &pgwire.Step{Kind: kind, TxStatus: tx, Executes: []pgwire.Statement{{SQL: sql}}}
}

func TestOnlyARaceInsideOneSimpleMessageIsReported(t *testing.T) {
	for sql, want := range map[string]bool{
		"INSERT INTO orders (id) VALUES (1)":                        false,
		"INSERT INTO claims (id) VALUES (1) ON CONFLICT DO NOTHING": false,
		"SELECT id FROM orders WHERE id = 1 FOR UPDATE":             false,
		"SELECT id FROM orders":                                     false,
		"UPDATE orders SET id = 1":                                  false,
		"BEGIN":                                                     false,
		"SET search_path = shop":                                    false,
		"INSERT INTO orders SELECT 1 WHERE NOT EXISTS (SELECT 1 FROM orders WHERE id = 1)":  true,
		"WITH new AS (INSERT INTO a (id) SELECT id FROM b RETURNING id) SELECT id FROM new": true,
		"SELECT place_order(1)":           true,
		"SELECT pg_advisory_unlock_all()": false,
		"SELECT pg_advisory_unlock_all();\nCLOSE ALL;\nUNLISTEN *;\nRESET ALL;": false,
		"SELECT pg_try_advisory_lock(1, 2)":                                     false,
		"SELECT pg_advisory_unlock(place_order(1))":                             true,
		"SELECT pg_advisory_lock(1), place_order(1)":                            true,
		"SELECT id FROM orders; INSERT INTO orders (id) VALUES (1)":             true,
		"DO 'BEGIN PERFORM place_order(1); END'":                                true,
	} {
		if got := hidesRace(stepOf(pgwire.Query, 'I', sql), statement.Catalog{}); got != want {
			t.Errorf("%q: reported %v", sql, got)
		}
		if hidesRace(stepOf(pgwire.Extended, 'I', sql), statement.Catalog{}) || hidesRace(stepOf(pgwire.Query, 'T', sql), statement.Catalog{}) {
			t.Errorf("%q is reported although its race can be explored", sql)
		}
	}
}
