package store

import (
	"context"
	"strings"
	"testing"
)

type listedTables string

func (l listedTables) Tables(context.Context) (names []string, complete bool) {
	return strings.Fields(string(l)), true
}

func TestADatabaseWithOnlyTheTablesOfAToolAwaitsMigrations(t *testing.T) {
	for tables, want := range map[listedTables]bool{
		"schema_migrations ar_internal_metadata": true, "schema_migrations vouchers": false, "": false,
	} {
		if got := AwaitsMigrations(t.Context(), tables); got != want {
			t.Errorf("%q: %v", tables, got)
		}
	}
}
