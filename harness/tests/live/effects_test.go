//go:build live

package live

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/crashes"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/scenarios"
)

// transferModes are what the service transfers does, and the rule that it breaks so; "" for a right service.
var transferModes = map[string]struct{ run, explored string }{
	"redirects":        {}, // it answers as a form does
	"counts":           {}, // duplicates leave gaps in the numbers of payments
	"welcomes":         {}, // a bonus for the first payment: the same requests, sent again, would not get it
	"any-till":         {}, // it takes any that is free
	"by-number":        {}, // the payment goes to another till if the duplicate wins
	"counts-conflicts": {}, // which no serial order has
	"discounts":        {}, // for the first payments, whichever these are
	"books-twice":      {"at-most-once", "at-most-once"},
	"moves-twice":      {"at-most-once", "at-most-once"}, // the sum of the balances stays right
	"moves-and-fails":  {"at-most-once", "at-most-once"}, // that a duplicate gets an error is seen first, and costs no money
	"coins-twice":      {"at-most-once", "at-most-once"},
	"coins-from-set":   {"at-most-once", "at-most-once"}, // each takes a code
	"seats-twice":      {"at-most-once", "at-most-once"},
	"discounts-twice":  {"at-most-once", "at-most-once"},
	"answers-early":    {"", "acked-durable"}, // a run sees it when a commit fails
}

// transferAnswers settle the questions that some of these modes get.
var transferAnswers = map[string]string{
	"counts":           "not_compared: [counters.last]",
	"counts-conflicts": "not_compared: [stats.conflicts]",
	"answers-early":    "answers: {success: [{status: 200}]}",
}

// shortRace is the scenario race with a few keys.
func shortRace(t testing.TB) scenarios.Scenario {
	t.Helper()
	race, err := scenarios.Find("race")
	if err != nil {
		t.Fatal(err)
	}
	race.Workload.Phases = slices.Clone(race.Workload.Phases[:1])
	race.Workload.Phases[0].Keys = 24
	return race
}

// What a request changes beside its own row is compared with the same requests one after the other.
func TestWhatNoPaymentShowsIsCompared(t *testing.T) {
	t.Parallel()
	race := shortRace(t)
	for mode, want := range transferModes {
		t.Run(mode, func(t *testing.T) {
			t.Parallel()
			changes := []string{"./transfers", built(t, "transfers"), "MODE: none", "MODE: " + mode}
			if strings.HasPrefix(mode, "coins") {
				changes = append(changes, "request:", "redis: {env: REDIS_URL}\nrequest:")
			}
			if line := transferAnswers[mode]; line != "" {
				changes = append(changes, "request:", line+"\nrequest:")
			}
			service := targetOf(t, "testdata/transfers/transfers.yaml", changes...)
			run, err := run.Run(t.Context(), explored, run.Options{Scenario: race, Target: service, Seed: 1, Dir: filepath.Join(t.TempDir(), "run")})
			if err != nil {
				t.Fatal(err)
			}
			broken := ""
			for _, f := range slices.Backward(run.Verdict.Findings) {
				if f.Status == result.Violated {
					broken = f.Invariant
					t.Log(f.Violations[0].Sentence)
				}
			}
			if broken != want.run || want.run == "" && run.Verdict.Exit() != verdict.ExitHeld {
				t.Errorf("the run breaks %q, want %q; %q, %+v", broken, want.run, run.Verdict.Doubts, run.Verdict.Questions)
			}
			x := open(t, rig.Options{Target: service, Quiet: quietFor})
			got, err := x.Explore(t.Context(), explore.Options{Preemptions: 1, Symmetry: true, Reduce: true})
			if err != nil {
				t.Fatal(err)
			}
			broken = ""
			if got.Schedule != nil {
				broken = got.Schedule.Outcome.Violated[0].Invariant
			}
			if broken != want.explored {
				t.Errorf("the exploration breaks %q, want %q: %s %q", broken, want.explored, got.Sentence(), got.Open)
			}
		})
	}
}

// A replay does a part of the work again. That may be money, or a count of requests.
func TestAReplayThatChangesATotalByLessIsInconclusive(t *testing.T) {
	t.Parallel()
	service := targetOf(t, "testdata/transfers/transfers.yaml", "./transfers", built(t, "transfers"), "MODE: none", "MODE: tips")
	got, err := open(t, rig.Options{Target: service, Quiet: quietFor}).Explore(t.Context(), explore.Options{Preemptions: 0})
	if err != nil || got.Exit() != verdict.ExitInconclusive || !strings.Contains(strings.Join(got.Open, "\n"), "tills.cents changed by 10 each time, after") {
		t.Errorf("%v: %s %q", err, got.Sentence(), got.Open)
	}
}

// The entries of the ledger are written after the payment. A retry finds the payment, and does not write them.
func TestRowsThatNoRetryWritesAreMissedAtACrashPoint(t *testing.T) {
	t.Parallel()
	service := targetOf(t, "testdata/transfers/transfers.yaml", "./transfers", built(t, "transfers"), "MODE: none", "MODE: books-later")
	x := open(t, rig.Options{Target: service, Quiet: quietFor})
	got, err := x.Crash(t.Context(), crashes.Options{Faults: []string{"cut-before"}, First: true})
	if err != nil {
		t.Fatal(err)
	}
	if last := got.Points[len(got.Points)-1].Outcome; len(last.Violated) == 0 || !strings.Contains(last.Violated[0].Sentence, "0 new rows in ledger instead of 2") {
		t.Errorf("%s: %+v", got.Sentence(), last)
	}
}

// A retry that comes to the same process may be answered from its memory, and a success may only be a promise to save the work later.
func TestWhatOnlyTheProcessKnowsIsLostAtACrashPoint(t *testing.T) {
	t.Parallel()
	for mode, c := range map[string]struct{ fault, says string }{
		"remembers":   {"40001", "the evidence shows no execution"},
		"saves-later": {"57014", "before its work was saved"},
	} {
		t.Run(mode, func(t *testing.T) {
			service := targetOf(t, "testdata/transfers/transfers.yaml", "./transfers", built(t, "transfers"), "MODE: none", "MODE: "+mode)
			got, err := open(t, rig.Options{Target: service, Quiet: quietFor}).Crash(t.Context(), crashes.Options{Faults: []string{c.fault}, First: true})
			if err != nil {
				t.Fatal(err)
			}
			last := got.Points[len(got.Points)-1].Outcome
			if !slices.ContainsFunc(last.Violated, func(v schedule.Violation) bool {
				return v.Invariant == "acked-durable" && strings.Contains(v.Sentence, c.says)
			}) {
				t.Errorf("%s: %+v", got.Sentence(), last)
			}
		})
	}
}

func TestAnErrorWithStatus200IsNoSuccessAtACrashPoint(t *testing.T) {
	t.Parallel()
	service := targetOf(t, "testdata/transfers/transfers.yaml", "./transfers", built(t, "transfers"), "MODE: none", "MODE: graphql", "name: transfers", "version: 6")
	got, err := open(t, rig.Options{Target: service, Quiet: quietFor}).Crash(t.Context(), crashes.Options{Faults: []string{"57014", "cut-after"}})
	if err != nil || got.Exit() != verdict.ExitHeld {
		t.Errorf("%v: %s %q", err, got.Sentence(), got.Open)
	}
}

// plans is the service transfers with more tables, and with more SQL in one of its variables.
func plans(t *testing.T, variable, sql string) target.Target {
	t.Helper()
	const tables = `
    CREATE TABLE plans (name text PRIMARY KEY, ends_at timestamptz, wallet jsonb, points text, bought int, bonus bigint, stamps int);
    INSERT INTO plans VALUES ('ann', now(), '{"coins": 5000}', '70.50', 0, 0, 0), ('ben', now(), '{"coins": 0}', '0', 0, 0, 0);
    CREATE TABLE invoices (key text PRIMARY KEY, total int);
request:`
	return targetOf(t, "testdata/transfers/transfers.yaml", "./transfers", built(t, "transfers"), "env: {", "env: {"+variable+`: "`+sql+`", `, "\nrequest:", tables)
}

const (
	extendSQL = `UPDATE plans SET ends_at = ends_at + interval '1 month' WHERE name = 'ann';`
	pointsSQL = `UPDATE plans SET points = (points::numeric + 2.5)::text WHERE name = 'ann';`
	coinsSQL  = `UPDATE plans SET wallet = jsonb_build_object('coins', (wallet->>'coins')::int + CASE name WHEN 'ann' THEN -20 ELSE 20 END);`
)

func TestAmountsInAnyFormAreComparedInRunsAndAtCrashPoints(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ sql, run, crash string }{
		"a date":    {extendSQL, "plans.ends_at was changed", "plans.ends_at was changed 1 more time"},
		"a text":    {pointsSQL, "changed plans.points by", "plans.points changed by 5, but one execution changes it by 2.5"},
		"JSON":      {coinsSQL, "rows of plans.wallet.coins", "40 moved between rows of plans.wallet.coins instead of 20"},
		"a new row": {"INSERT INTO invoices VALUES (@key, 40) ON CONFLICT (key) DO UPDATE SET total = invoices.total + 40", "changed invoices.total by", "invoices.total changed by 80, but one execution changes it by 40"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			service := plans(t, "BEFORE", c.sql)
			got, err := open(t, rig.Options{Target: service, Quiet: quietFor}).Crash(t.Context(), crashes.Options{Faults: []string{"57014"}, First: true})
			if err != nil {
				t.Fatal(err)
			}
			if last := got.Points[len(got.Points)-1].Outcome; !strings.Contains(fmt.Sprint(last.Violated), c.crash) {
				t.Errorf("%s: %+v %q %q", got.Sentence(), last.Violated, got.Open, got.Notes)
			}
			run, err := run.Run(t.Context(), explored, run.Options{Scenario: shortRace(t), Target: service, Seed: 1, Dir: t.TempDir()})
			if err != nil || run.Verdict.Exit() != verdict.ExitViolated || !strings.Contains(fmt.Sprint(run.Verdict.Findings), c.run) {
				t.Errorf("%v: %+v %q", err, complaints(run), run.Verdict.Doubts)
			}
		})
	}
}

func TestAmountsThatVaryWithoutAFailureAreNoViolation(t *testing.T) {
	t.Parallel()
	const bonus = `UPDATE plans SET bought = bought + 1, stamps = (stamps + 1) % 20, bonus = bonus + CASE bought % 30 WHEN 29 THEN 500 ELSE 0 END WHERE name = 'ann';`
	for name, c := range map[string]struct {
		service target.Target
		held    bool // otherwise a result may be inconclusive
	}{
		"months, stamps and a bonus": {plans(t, "ONCE", extendSQL+pointsSQL+coinsSQL+bonus), true},
		"a bonus for some ids":       {plans(t, "ONCE", "UPDATE plans SET bonus = bonus + 100 WHERE (SELECT max(id) FROM payments) % 10 = 0"), false},
		"an exchange rate":           {plans(t, "ONCE", "UPDATE plans SET bonus = bonus + extract(epoch FROM now())::bigint / 2 % 1000"), false},
		"a heartbeat":                {plans(t, "HEARTBEAT", "UPDATE plans SET bought = bought + 5 WHERE name = 'ann'"), false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			wrong := func(exit int) bool { return exit == verdict.ExitViolated || c.held && exit != verdict.ExitHeld }
			run, err := run.Run(t.Context(), explored, run.Options{Scenario: shortRace(t), Target: c.service, Seed: 1, Dir: t.TempDir()})
			if err != nil || wrong(run.Verdict.Exit()) {
				t.Errorf("run: %v: %+v %q", err, complaints(run), run.Verdict.Doubts)
			}
			x := open(t, rig.Options{Target: c.service, Quiet: quietFor})
			crashes, err := x.Crash(t.Context(), crashes.Options{Faults: []string{"57014"}})
			if err != nil || wrong(crashes.Exit()) {
				t.Errorf("crash points: %v: %+v", err, crashes)
			}
			orders, err := x.Explore(t.Context(), explore.Options{Preemptions: 1, Symmetry: true, Reduce: true})
			if err != nil || wrong(orders.Exit()) {
				t.Errorf("orders: %v: %s %q %+v", err, orders.Sentence(), orders.Open, orders.Outcomes)
			}
		})
	}
}

// With {{unique}} in the body, each key would otherwise get another amount.
func TestBalancesAreComparedAtCrashPointsIfEachBodyIsUnique(t *testing.T) {
	t.Parallel()
	service := targetOf(t, "testdata/transfers/transfers.yaml", "./transfers", built(t, "transfers"), "MODE: none", "MODE: moves-twice", `{"cents"`, `{"note": "{{unique}}", "cents"`)
	got, err := open(t, rig.Options{Target: service, Quiet: quietFor}).Crash(t.Context(), crashes.Options{Faults: []string{"57014"}, First: true})
	if err != nil || got.Exit() != verdict.ExitViolated {
		t.Errorf("%v: %s %q", err, got.Sentence(), got.Open)
	}
}
