//go:build live

package live

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/exploration"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/crashes"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/harness/target"
)

// wallets is the service transfers, in a file of version 2. env and tables are added, and so are lines at the top level.
func wallets(t testing.TB, env, tables, lines string, changes ...string) target.Target {
	t.Helper()
	tables = `
    CREATE TABLE wallets (id int PRIMARY KEY, gift_code_balance bigint, api_calls_left bigint, data jsonb);
    INSERT INTO wallets VALUES (1, 900000, 900000, '{"balance": 900000}');
    CREATE TABLE shipment_requests (id serial PRIMARY KEY, key text, replica int);
    ` + tables
	return targetOf(t, "testdata/transfers/transfers.yaml", append(changes,
		"./transfers", built(t, "transfers"), "MODE: none", env, "\nrequest:", tables+"\nversion: 6\n"+lines+"\nrequest:")...)
}

func raceOf(t testing.TB, service target.Target, keys int, seed uint64) (r verdict.Run, dir string) {
	t.Helper()
	race := shortRace(t)
	race.Workload.Phases[0].Keys, race.Workload.Phases[0].Bound = keys, workload.Duration(10*time.Minute)
	dir = t.TempDir()
	r, err := run.Run(t.Context(), explored, run.Options{Scenario: race, Target: service, Seed: seed, Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	return r, dir
}

const (
	usesCall    = `BEFORE: "UPDATE wallets SET api_calls_left = api_calls_left - 1 WHERE id = 1"`
	shipsAlways = `EACH: "INSERT INTO shipment_requests (key) VALUES (@key)"`
)

func TestNoNameAndNoSizeHidesAnEffect(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		env, tables, lines string
		keys, exit         int
		says               string
	}{
		"a column that sounds like a code": {
			env: `EACH: "UPDATE wallets SET gift_code_balance = gift_code_balance - 25"`, exit: 1, says: "gift_code_balance changed by -25",
		},
		"401 keys and a companion that sleeps": {
			env: usesCall, lines: `companions: [{name: idle, command: [sleep, "600"]}]`, keys: 401, exit: 1, says: "api_calls_left",
		},
		"JSON among 50,001 rows": {
			env:    `EACH: "UPDATE wallets SET data = jsonb_build_object('balance', (data->>'balance')::int - 25) WHERE id = 1"`,
			tables: "INSERT INTO wallets SELECT generate_series(2, 50001);", exit: 1, says: "wallets.data.balance changed by -25",
		},
		"25,000 Redis keys": {
			env: `MODE: coins-each, OTHER_KEYS: "25000"`, lines: "redis: {env: REDIS_URL}", exit: 1, says: "Redis.coins:ann.value",
		},
		"a table that sounds like a log": {env: shipsAlways, exit: 5, says: "once: [shipment_requests]"},
		"the same, declared":             {env: shipsAlways, lines: "once: [shipment_requests]", exit: 1, says: "another row in shipment_requests"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r, dir := raceOf(t, wallets(t, c.env, c.tables, c.lines), cmp.Or(c.keys, 4), 1)
			if r.Verdict.Exit() != c.exit || !strings.Contains(fmt.Sprint(complaints(r)), c.says) {
				t.Errorf("exit code %d, want %d and %q: %+v", r.Verdict.Exit(), c.exit, c.says, complaints(r))
			}
			if err := errors.Join(verdict.Save(dir, r), os.Remove(filepath.Join(dir, "effects.json.gz"))); err != nil {
				t.Fatal(err)
			}
			again, err := run.Judge(dir)
			if err != nil || again.Verdict.Findings[0].Status != result.Inconclusive {
				t.Errorf("without the captured changes: %v: %+v", err, again.Verdict.Findings[0])
			}
		})
	}
}

func TestACountOfConflictsNeedsADeclaration(t *testing.T) {
	t.Parallel()
	for lines, want := range map[string]int{"": verdict.ExitInconclusive, "not_compared: [stats]": verdict.ExitHeld} {
		x := open(t, rig.Options{Target: wallets(t, "MODE: counts-conflicts", "", lines), Quiet: quietFor})
		got, err := x.Explore(t.Context(), explore.Options{Preemptions: 1, Symmetry: true, Reduce: true})
		if err != nil || got.Exit() != want {
			t.Errorf("with %q: %v: %s %q", lines, err, got.Sentence(), got.Open)
		}
	}
}

func TestALostChangeOfStateIsFoundAtACrashPointAndInItsSavedFacts(t *testing.T) {
	t.Parallel()
	service := wallets(t, `AFTER: "UPDATE payments SET state = 'paid' WHERE key = @key"`, "ALTER TABLE payments ADD state text DEFAULT 'new';", "")
	dir := t.TempDir()
	x, clean, err := exploration.OpenTemporaryExploration(t.Context(), rig.Options{Target: service, Quiet: quietFor, Postgres: explored, FactsDir: dir})
	if err != nil {
		t.Fatal(err)
	}
	const says = `payments.state is "paid" in 1 fewer row`
	got, err := x.Crash(t.Context(), crashes.Options{Faults: []string{"57014"}, First: true})
	if err := errors.Join(err, clean()); err != nil || !strings.Contains(fmt.Sprint(got.Points), says) {
		t.Fatalf("%v: %s %q", err, got.Sentence(), got.Open)
	}
	passed := schedule.CrashResult{Points: make([]schedule.CrashPoint, len(got.Points))}
	if again := rig.Rejudge(dir).Crashes(passed); !strings.Contains(fmt.Sprint(again.Afterwards), says) {
		t.Errorf("from the facts: %s %q", again.Sentence(), again.Open)
	}
	if again := rig.Rejudge(t.TempDir()).Crashes(passed); again.Exit() != verdict.ExitInconclusive {
		t.Errorf("without facts: %s", again.Sentence())
	}
}

// Without a table that has the key, the effects of all keys together are judged.
func TestAServiceNeedsNoEvidence(t *testing.T) {
	t.Parallel()
	for env, want := range map[string]int{"MODE: none": verdict.ExitHeld, "MODE: moves-twice": verdict.ExitViolated} {
		for _, lines := range []string{"", "not_compared: [payments]"} {
			run, _ := raceOf(t, wallets(t, env, "", lines, "evidence:", "# evidence:"), 24, 1)
			if first := run.Verdict.Findings[0]; run.Verdict.Exit() != want || first.Looked != 24 {
				t.Errorf("%s with %q: %s, %d keys: %+v", env, lines, run.Verdict.Sentence(), first.Looked, complaints(run))
			}
		}
	}
}

// Both serial orders execute the key twice too.
func TestRequestsWithOneKeyObeyTheRulesOfTheTargetFile(t *testing.T) {
	t.Parallel()
	const rule = "always: {one-parcel: SELECT key FROM shipment_requests GROUP BY key HAVING count(*) > 1}"
	service := wallets(t, shipsAlways, "", rule, "key, cents FROM payments", "key FROM shipment_requests")
	x := open(t, rig.Options{Target: service, Quiet: quietFor, Together: []string{"target", "target"}, Keys: rig.SameKey})
	got, err := x.Explore(t.Context(), explore.Options{})
	if err != nil || got.Schedule == nil || !got.Schedule.Outcome.Breaks("always") || !got.Schedule.Outcome.Breaks("at-most-once") {
		t.Errorf("%v: %s %+v", err, got.Sentence(), got.Outcomes)
	}
}

func TestAStoreOfKeysMayOutliveAScenario(t *testing.T) {
	t.Parallel()
	service := wallets(t, "KEYS_DIR: "+t.TempDir(), "", "")
	race, _ := raceOf(t, service, 4, 1)
	for _, run := range []verdict.Run{race, storm(t, service, "answers")} {
		if run.Verdict.Exit() != verdict.ExitHeld {
			t.Errorf("%s: %+v", run.Verdict.Sentence(), complaints(run))
		}
	}
}

// Each payment is shipped once for each process that runs, as by a job that every process has.
func TestADoubleExecutionOfTheFirstRequestIsNoMistakeInTheTargetFile(t *testing.T) {
	t.Parallel()
	const (
		env = `PGAPPNAME: "job{{replica}}", HEARTBEAT: "SELECT 1", ONCE: "INSERT INTO shipment_requests (key) ` +
			`SELECT key FROM payments, jobs WHERE payments.xmin = pg_current_xact_id()::xid"`
		jobs = "CREATE VIEW jobs AS SELECT DISTINCT application_name FROM pg_stat_activity " +
			"WHERE datname = current_database() AND application_name LIKE 'job%';"
	)
	run, _ := raceOf(t, wallets(t, env, jobs, "", "key, cents FROM payments", "key FROM shipment_requests"), 4, 1)
	if !slices.Contains(violated(run), "at-most-once") {
		t.Errorf("%s: %+v", run.Verdict.Sentence(), complaints(run))
	}
}

func TestTheCheckOfATargetProposesADeclarationAndWritesIt(t *testing.T) {
	t.Parallel()
	const countsTries = `EACH: "INSERT INTO tries (key, n) VALUES (@key, 1) ON CONFLICT (key) DO UPDATE SET n = tries.n + 1"`
	service := wallets(t, countsTries, "CREATE TABLE tries (key text PRIMARY KEY, n int);", "not_compared:   # ours\n  - stats # too")
	said := ""
	proposals, err := preflight.CheckAndPropose(t.Context(), explored, service, t.TempDir(), func(n preflight.CheckNote) { said += n.Text + "\n" })
	if err != nil || !strings.Contains(said, "one request adds 2 rows to ledger, adds 1 row to payments") {
		t.Fatalf("%v: %s", err, said)
	}
	if err := preflight.DeclareProposals(service.File(), append(proposals, preflight.Proposal{Field: "once", Place: "a"}, preflight.Proposal{Field: "once", Place: "b"})); err != nil {
		t.Fatal(err)
	}
	text, _ := os.ReadFile(service.File())
	for _, want := range []string{"not_compared:   # ours\n  - tries.n\n  - stats # too\n", "\nonce: [b, a]\n"} {
		if !strings.Contains(string(text), want) {
			t.Errorf("%q is not in\n%s", want, text)
		}
	}
}
