package pgwire

import (
	"slices"
	"strings"
	"testing"
)

func TestAnErrorIsPossibleOnlyAtStatementsThatCanRaiseIt(t *testing.T) {
	const ends, conflicts, constraints, readOnly = "08006 57P01 53200", " 40001 40P01 57014", " 23505", " 25006"
	for sql, want := range map[string]string{
		"":                             ends,
		"BEGIN":                        ends,
		"begin;":                       ends,
		"-- a comment\nSET a = 1":      ends,
		"/* x */ SHOW server_version":  ends,
		"ROLLBACK":                     ends,
		"DEALLOCATE pdo_stmt_00000003": ends,
		"COMMIT":                       ends + conflicts + constraints,
		"SELECT id FROM a":             ends + conflicts,
		"SELECT id FROM a FOR UPDATE":  ends + conflicts + readOnly,
		"SELECT place_order()":         ends + conflicts + constraints + readOnly,
		"INSERT INTO a VALUES (1)":     ends + conflicts + constraints + readOnly,
		"BEGIN; UPDATE a SET b = 1":    ends + conflicts + constraints + readOnly,
	} {
		step := &Step{Executes: []Statement{{SQL: sql}}}
		for _, code := range []string{"08006", "57P01", "53200", "40001", "40P01", "57014", "23505", "25006", "53300"} {
			if got := step.CanRaise(code); got != slices.Contains(strings.Fields(want), code) {
				t.Errorf("%s at %q: %v", code, sql, got)
			}
		}
	}
	if prepares := (&Step{Prepares: []Statement{{SQL: "INSERT INTO a VALUES (1)"}}}); prepares.CanRaise("40001") {
		t.Error("a conflict was possible while a statement is prepared")
	}
}
