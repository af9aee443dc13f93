package explore

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
)

// An error that PostgreSQL cannot raise somewhere accuses services that have no reason to expect it there.
func TestAnErrorIsAnsweredOnlyWhereTheDatabaseCanRaiseIt(t *testing.T) {
	const ends, conflicts, refusesWrites = "08006 57P01", " 40001 40P01 57014", " 25006"
	for sql, want := range map[string]string{
		"BEGIN":                            ends,
		"START TRANSACTION":                ends,
		"SET lock_timeout = 1":             ends,
		"SAVEPOINT s1":                     ends,
		"RELEASE SAVEPOINT s1":             ends,
		"ROLLBACK":                         ends,
		"ROLLBACK TO SAVEPOINT s1":         ends,
		"DEALLOCATE pdo_stmt_00000003":     ends,
		"COMMIT":                           ends + conflicts,
		"END;":                             ends + conflicts,
		"SELECT id FROM orders":            ends + conflicts,
		"SELECT pg_advisory_xact_lock(1)":  ends + conflicts,
		"SELECT id FROM orders FOR UPDATE": ends + conflicts + refusesWrites,
		"SELECT place_order(1)":            ends + conflicts + refusesWrites,
		"INSERT INTO orders VALUES (1)":    ends + conflicts + refusesWrites,
		"UPDATE orders SET id = 1":         ends + conflicts + refusesWrites,
		"BEGIN; DELETE FROM orders":        ends + conflicts + refusesWrites,
		"BEGIN; SELECT id FROM orders;":    ends + conflicts,
	} {
		step := schedule.Step{Kind: schedule.Statement, SQL: sql, Writes: strings.Contains(want, refusesWrites)}
		for _, fault := range WireFaults() {
			possible := strings.HasPrefix(fault.Name, "cut-") || strings.Contains(want, fault.Name)
			if got := fault.possible(0, step); got != possible {
				t.Errorf("%s at %q: %v", fault.Name, sql, got)
			}
		}
	}
	if drivers.CanRaise("25006", schedule.Step{Kind: schedule.Commit, SQL: "INSERT INTO orders VALUES (1)"}) {
		t.Error("a commit was refused as a write")
	}
}

func TestAnUncontestedCommitLosesAConflictOnlyOnRequest(t *testing.T) {
	write := namedStep{Step: schedule.Step{Kind: schedule.Statement, SQL: "INSERT INTO orders VALUES (1)", Writes: true, Uncontested: true}}
	commit := namedStep{Step: schedule.Step{Kind: schedule.Statement, SQL: "COMMIT", Uncontested: true}, durable: true}
	var faults []Fault
	for _, fault := range WireFaults() {
		if fault.Name != "40001" && fault.Name != "40P01" && fault.Name != "57014" {
			continue
		}
		faults = append(faults, fault)
		if !fault.possible(0, write.Step) || fault.possible(1, commit.Step) != (fault.Name == "57014") || !Named(fault).possible(1, commit.Step) {
			t.Errorf("%s strikes at the wrong steps", fault.Name)
		}
	}
	steps := []namedStep{write, commit}
	plan, _ := planRounds(steps, faults)
	if first := keepFirst(plan, steps)[classRound]; len(first) != 1 || first[0].step != 1 {
		t.Errorf("the first errors are %+v, and not one at the commit", first)
	}
}
