//go:build live

package live

import (
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/crashes"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/target"
)

// bookings is the target file of a service on MariaDB. how says how it looks for an earlier request.
func bookings(t testing.TB, how string, changes ...string) target.Target {
	t.Helper()
	program := built(t, "bookings")
	return targetOf(t, "testdata/bookings/bookings.yaml", append(changes, "./bookings", program, "HOW: unique", "HOW: "+how)...)
}

// A service on MariaDB is explored, and its rows are judged, as one on PostgreSQL.
func TestEveryOrderOfStatementsInMariaDBIsPlayed(t *testing.T) {
	t.Parallel()
	for how, breaks := range map[string]string{
		"look-then-insert": "INSERT INTO bookings (name) VALUES (?)", "in-transaction": "COMMIT", "unique": "", "locked": "",
	} {
		t.Run(how, func(t *testing.T) {
			got := searchService(t, rig.Options{Target: bookings(t, how)}, breaks == "")
			if breaks == "" {
				clean(t, got)
				return
			}
			if got.Exit() != verdict.ExitViolated || got.Schedule.Steps[got.Schedule.ViolationIndex()].Step.SQL != breaks {
				t.Fatalf("%s: %q", got.Sentence(), got.Open)
			}
			replaysService(t, got.Schedule)
		})
	}
}

func TestARuleOfTheTeamIsAskedInMariaDB(t *testing.T) {
	t.Parallel()
	always := "always: {seats: SELECT name FROM bookings GROUP BY name HAVING count(*) > 1}\nevidence:"
	x := open(t, rig.Options{Target: bookings(t, "look-then-insert", "evidence:", always)})
	got, err := x.Explore(t.Context(), explore.Options{Preemptions: schedule.Unbounded, Symmetry: true, Reduce: true})
	if err != nil {
		t.Fatal(err)
	}
	if got.Exit() != verdict.ExitViolated || !strings.Contains(strings.Join(got.Open, "\n"), "The query seats returned 1 row") {
		t.Errorf("%s: %q", got.Sentence(), got.Open)
	}
}

func TestFaultsStrikeEachStatementToMariaDB(t *testing.T) {
	t.Parallel()
	got, err := open(t, rig.Options{Target: bookings(t, "in-transaction")}).Crash(t.Context(), crashes.Options{Faults: []string{"cut-before", "cut-after", "1213"}})
	if err != nil {
		t.Fatal(err)
	}
	deadlocks := slices.DeleteFunc(slices.Clone(got.Points), func(p schedule.CrashPoint) bool { return p.Fault != "1213" })
	if got.Exit() != verdict.ExitHeld || len(deadlocks) != 3 {
		t.Errorf("%s: %+v, open %q", got.Sentence(), got.Points, got.Open)
	}
}

// Storms reach the service's own database: its connections break, and it answers with errors. The bug is no race, because this scenario finds one only by luck.
func TestAServiceOnMariaDBIsStormed(t *testing.T) {
	t.Parallel()
	for how, want := range map[string]int{"unique": verdict.ExitHeld, "never-finds": verdict.ExitViolated} {
		t.Run(how, func(t *testing.T) {
			t.Parallel()
			run := storm(t, bookings(t, how), "outage")
			if got := run.Verdict.Exit(); got != want && (want != verdict.ExitHeld || len(complaints(run)) > 0) { // doubts are about the machine that the test runs on
				t.Errorf("exit code %d, want %d: %+v", got, want, complaints(run))
			}
			if !slices.ContainsFunc(run.Faults, func(f history.Fault) bool { return f.Hits > 0 && strings.HasPrefix(f.Name, "path-") }) {
				t.Errorf("no fault was felt: %+v", run.Faults)
			}
		})
	}
}

func TestARaceInsideAStoredRoutineIsNotCalledHeld(t *testing.T) {
	t.Parallel()
	const function = `KEY (name)); CREATE FUNCTION book(k varchar(80)) RETURNS bigint BEGIN DECLARE n bigint; SELECT max(id) INTO n FROM bookings WHERE name = k; ` +
		`IF n IS NULL THEN INSERT INTO bookings (name) VALUES (k); SET n = LAST_INSERT_ID(); END IF; RETURN n; END`
	got, err := open(t, rig.Options{Target: bookings(t, "routine", "KEY (name))", function)}).Explore(t.Context(), explore.Options{Preemptions: schedule.Unbounded})
	if err != nil || got.Exit() != verdict.ExitInconclusive || !strings.Contains(strings.Join(got.Open, "\n"), "a race inside this step") {
		t.Errorf("%v: %s %q", err, got.Sentence(), got.Open)
	}
}
