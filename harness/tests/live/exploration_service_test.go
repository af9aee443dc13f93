//go:build live

package live

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/probe/exploration"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/crashes"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/harness/store/server/redis"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/scenarios"
)

// orders is the target file of testdata, with replacements in pairs of old and new text.
func orders(t testing.TB, changes ...string) target.Target {
	t.Helper()
	program := built(t, "orders")
	const file = "testdata/orders/orders.yaml"
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	schema, err := filepath.Abs("testdata/orders/schema.sql")
	if err != nil {
		t.Fatal(err)
	}
	changed := strings.NewReplacer(changes...).Replace(string(text))
	changed = strings.NewReplacer("./orders", program, "schema.sql", schema).Replace(changed)
	path := filepath.Join(t.TempDir(), "orders.yaml")
	if err := os.WriteFile(path, []byte(changed), 0o644); err != nil {
		t.Fatal(err)
	}
	described, err := target.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	return described
}

func searchService(t testing.TB, o rig.Options, all bool) schedule.Result {
	t.Helper()
	result, err := open(t, o).Explore(t.Context(), explore.Options{Preemptions: schedule.Unbounded, Symmetry: true, Reduce: true, KeepGoing: all})
	if err != nil {
		t.Fatal(err)
	}
	return result
}

// Correct ways of the order service; "" is that of its target file.
const (
	inTransaction   = "[./orders, -mode, transaction]"
	claimFirst      = "[./orders, -mode, claim-first]"
	checkThenInsert = "[./orders, -mode, check-then-insert]"
	simple          = ", -simple]"
)

func TestACorrectServiceIsCleanAndComplete(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name    string
		changes []string
		options rig.Options
	}{
		{"duplicates wait", []string{"uuid4", "quoted"}, rig.Options{}},
		{"claim first", []string{inTransaction, claimFirst, "name: orders", "name: orders\nreduction: true"}, rig.Options{}},
		{"simple protocol", []string{inTransaction, strings.Replace(claimFirst, "]", simple, 1)}, rig.Options{}},
		{"another body", []string{inTransaction, claimFirst, "auth:", "answers: {in_flight: [409], mismatch: [422]}\nauth:"}, rig.Options{Case: "mismatch"}},
		{"by token", []string{"request_key AS key", "reference AS token", "shop_orders\n", "shop_orders\n  by: token\n"}, rig.Options{}},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.options.Target = orders(t, c.changes...)
			clean(t, searchService(t, c.options, true))
		})
	}
}

func TestTheFirstRequestOfAProcessMayBeSlowerThanTheOthers(t *testing.T) {
	t.Parallel()
	slow := orders(t, inTransaction, "[./orders, -mode, transaction, -loads-for, 11s]")
	clean(t, searchService(t, rig.Options{Target: slow}, true))
}

func TestABrokenServiceIsConvictedWithACounterexampleThatReplays(t *testing.T) {
	t.Parallel()
	for name, way := range map[string]string{
		"extended protocol": checkThenInsert,
		"simple protocol":   strings.Replace(checkThenInsert, "]", simple, 1),
	} {
		t.Run(name, func(t *testing.T) {
			o := rig.Options{Target: orders(t, inTransaction, way)}
			got := searchService(t, o, false)
			if got.Exit() != 1 || got.Schedule == nil || got.Schedule.Outcome.Violated[0].Invariant != "at-most-once" {
				t.Fatalf("%s: %+v", got.Sentence(), got.Schedule)
			}
			replaysService(t, got.Schedule)
		})
	}
}

// replaysService saves a schedule, and plays it in a new exploration that is opened from the file. It must fit at the first attempt.
func replaysService(t *testing.T, s *schedule.Schedule) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "schedule.json")
	if err := s.Save(path); err != nil {
		t.Fatal(err)
	}
	saved, err := schedule.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	o := rig.Options{}.FromSetup(saved.Setup)
	if o.Target, err = target.Load(saved.Setup["target"]); err != nil {
		t.Fatal(err)
	}
	f := open(t, o)
	scenario, err := f.Scenario()
	if err != nil {
		t.Fatal(err)
	}
	again, err := explore.Replay(t.Context(), f.System(scenario), saved)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(withoutKeys(shape(s)), withoutKeys(shape(again))); diff != "" {
		t.Errorf("it ended otherwise:\n%s", diff)
	}
}

var uuids = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)

// withoutKeys removes literals, which are part of the text in the simple protocol, and the keys of Redis.
func withoutKeys(lines []string) (out []string) {
	for _, line := range lines {
		line = uuids.ReplaceAllString(line, "")
		for n, part := range strings.Split(line, "'") {
			if n%2 == 0 {
				out = append(out, part)
			}
		}
	}
	return out
}

// Nothing is out of order and nothing is overloaded, so a duplicate that gets 503 is a client that was turned away for no reason. The contract may say so.
func TestAServiceThatAnswers5xxWithoutAFaultIsConvicted(t *testing.T) {
	t.Parallel()
	unavailable := strings.Replace(claimFirst, "]", ", -in-flight, '503']", 1)
	got := searchService(t, rig.Options{Target: orders(t, inTransaction, unavailable)}, false)
	if got.Exit() != 1 || got.Schedule == nil || !got.Schedule.Outcome.Breaks("someone-succeeds") {
		t.Errorf("%s: %+v", got.Sentence(), got.Schedule)
	}
	stated := orders(t, inTransaction, unavailable, "auth:", "contract: {profile: stripe, replay: {status: [200], marker: none}, in_flight: {status: [503]}}\nauth:")
	clean(t, searchService(t, rig.Options{Target: stated}, true))
}

func TestAHeartbeatDoesNotChangeTheVerdict(t *testing.T) {
	t.Parallel()
	busy := func(way string) target.Target {
		return orders(t, inTransaction, strings.Replace(way, "]", ", -busy]", 1))
	}
	o := reduced
	o.Preemptions = 1 // every order would take long
	right := search(t, open(t, rig.Options{Target: busy(inTransaction)}), o)
	if right.Exit() != 0 {
		t.Errorf("%s, open %q", right.Sentence(), right.Open)
	}
	broken := searchService(t, rig.Options{Target: busy(checkThenInsert)}, false)
	if broken.Exit() != 1 {
		t.Errorf("%s, open %q", broken.Sentence(), broken.Open)
	}
}

func TestACorrectServiceSurvivesEveryCrashPoint(t *testing.T) {
	t.Parallel()
	target := orders(t, "auth:", "answers: {in_flight: []}\nrecovers_within: 1m\nauth:")
	got, err := openAlone(t, rig.Options{Target: target, Quiet: quietFor}).Crash(t.Context(), crashes.Options{})
	if err != nil || got.Exit() != 0 || len(got.Points) != 53 {
		t.Errorf("%s: %v; %d points, open %q: %+v", got.Sentence(), err, len(got.Points), got.Open, got.Points)
	}
}

// A claim that is committed first and never released is stuck after a crash. This is a violation only if the service promises recovery.
func TestAKeyThatStaysInFlightIsAViolationOnlyIfRecoveryIsStated(t *testing.T) {
	t.Parallel()
	target := orders(t, inTransaction, claimFirst, "auth:", "answers: {in_flight: [409]}\nrecovers_within: 300ms\nauth:")
	got, err := openAlone(t, rig.Options{Target: target}).Crash(t.Context(), crashes.Options{Faults: []string{"kill-server"}})
	stuck := slices.ContainsFunc(got.Points, func(p schedule.CrashPoint) bool {
		return len(p.Outcome.Violated) == 1 && p.Outcome.Violated[0].Invariant == "recovers" && p.Outcome.Executions == 0
	})
	if err != nil || got.Exit() != 1 || !stuck {
		t.Errorf("%s; %v", got.Sentence(), err)
	}
}

// If the record is completed after the answer, a duplicate is refused for a moment. The key still recovers.
func TestAServiceMayCompleteItsRecordAfterItsAnswer(t *testing.T) {
	t.Parallel()
	const late = "[./orders, -mode, complete-late]"
	target := orders(t, inTransaction, late, "auth:", "answers: {in_flight: [409]}\nrecovers_within: 1m\nauth:")
	if got := searchService(t, rig.Options{Target: target}, true); got.Violating > 0 || got.Schedules < 2 {
		t.Errorf("%s: %+v", got.Sentence(), got.Schedule)
	}
}

// A duplicate waits for a notification of the first request. It misses the notification if it looks first and listens then.
func TestADuplicateMayWaitForANotification(t *testing.T) {
	t.Parallel()
	clean(t, searchService(t, rig.Options{Target: orders(t, inTransaction, "[./orders, -mode, listen]")}, true))
	got := searchService(t, rig.Options{Target: orders(t, inTransaction, "[./orders, -mode, deaf]")}, false)
	if got.Schedule == nil || !slices.ContainsFunc(got.Schedule.Steps, func(s schedule.Taken) bool { return strings.HasPrefix(s.Step.SQL, "LISTEN ") }) {
		t.Errorf("%s: %+v", got.Sentence(), got.Schedule)
	}
}

func TestCrashPointsOfOneProcessAreSettledAfterItsRestart(t *testing.T) {
	t.Parallel()
	target := orders(t, "auth:", "answers: {in_flight: []}\nrecovers_within: 1m\nauth:", "port_env: SHOP_PORT", "port_env: SHOP_PORT\n  replicas: 1")
	f := openAlone(t, rig.Options{Target: target, Quiet: quietFor})
	got, err := f.Crash(t.Context(), crashes.Options{})
	if err != nil || got.Exit() != 0 || len(got.Points) != 53 || f.Processes() != 1 {
		t.Errorf("%s: %d points, %d processes, open %q, %v", got.Sentence(), len(got.Points), f.Processes(), got.Open, err)
	}
}

// The explorer does not see that requests meet in Redis, with or without a statement before.
func TestAServiceWhoseRequestsMeetInRedisIsNotClean(t *testing.T) {
	t.Parallel()
	server, err := redis.New(t.Context(), filepath.Join(t.TempDir(), "redis.log"))
	if err != nil {
		t.Fatal(err)
	}
	if err := server.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := server.Kill(); err != nil {
			t.Error(err)
		}
	})
	env := "port_env: SHOP_PORT\n  env: {SHOP_REDIS: '" + server.Addr() + "'}"
	named := "Redis (" + server.Addr() + ")"
	for name, c := range map[string]struct {
		way    string
		unseen int
		says   []string
	}{
		"without a statement": {"[./orders, -mode, claim-in-redis]", 1, []string{"was answered 409 (in-flight) without sending a statement", "may have met in " + named, "idemstorm run race --target"}},
		"after a statement":   {"[./orders, -mode, race-in-redis]", 0, []string{"connected to " + named, "reduction: true", "idemstorm run race --target"}},
	} {
		t.Run(name, func(t *testing.T) {
			target := orders(t, inTransaction, c.way, "port_env: SHOP_PORT", env, "auth:", "answers: {in_flight: [409]}\nsealed: false\nallow: [SHOP_REDIS]\nauth:")
			got := searchService(t, rig.Options{Target: target, Quiet: quietFor}, true)
			if got.Exit() != 5 || got.Violating > 0 || got.Schedules == 0 || len(got.Unseen) < c.unseen {
				t.Errorf("%s: %s, unseen %+v", got.Sentence(), got.Claim(), got.Unseen)
			}
			for _, want := range c.says {
				if !strings.Contains(strings.Join(got.Open, "\n"), want) {
					t.Errorf("%q is not in %q", want, got.Open)
				}
			}
		})
	}
}

// The error is one line that names the field.
func TestAWrongTargetFileIsRefusedBeforeTheSearch(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name    string
		changes []string
		want    []string
	}{
		{"SQL with an error", []string{"FROM shop_orders", "FORM shop_orders"}, []string{"evidence.executions: the query is refused by the database", "syntax error"}},
		{"no column to find rows by", []string{"request_key AS key", "request_key"}, []string{"evidence.executions: the query has the columns id, request_key", "name one of them key"}},
		{"a rule that is broken from the beginning", []string{"evidence:", "always: {no-order: SELECT count(*) FROM shop_orders}\nevidence:"}, []string{"always.no-order: returns a row before the first request: count 0"}},
		{"rows of another table", []string{"id, request_key AS key, item, quantity FROM shop_orders", "1 AS id, 'x' AS key"}, []string{"evidence.executions: shows 0 rows"}},
		{"a request that is refused", []string{"X-Tenant: acme", "X-Tenant: other"}, []string{"request: POST /orders was answered 400", "auth"}},
		{"the wrong variable for the port", []string{"SHOP_PORT", "PORT", "auth:", "sealed: false\nauth:"}, []string{"start.command: the server listens on port ", "which it got as PORT", "{{port}}"}},
		{"a schema that is not there", []string{"{file: schema.sql}", "{file: shcema.sql}"}, []string{"schema.file: ", "the path starts in the directory of the target file"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			f, err := exploration.OpenExploration(t.Context(), rig.Options{Target: orders(t, c.changes...), Dir: t.TempDir()})
			if err == nil {
				t.Fatal("it was accepted", f.Close(context.Background()))
			}
			for _, want := range append(c.want, "orders.yaml: ") {
				if !strings.Contains(err.Error(), want) {
					t.Errorf("%q is not in: %v", want, err)
				}
			}
			if strings.Contains(err.Error(), "\n") {
				t.Errorf("more than one line: %v", err)
			}
		})
	}
}

func TestATargetThatCannotBeExploredIsRefused(t *testing.T) {
	t.Parallel()
	noOther := orders(t, "other_body", "# other_body")
	for _, o := range []rig.Options{
		{Target: noOther, Case: "mismatch"},
		{Target: noOther, Case: "erase"},
		{Target: noOther, Requests: 9},
	} {
		if err := o.Validate(); err == nil {
			t.Errorf("%+v was accepted", o)
		}
	}
}

// The rows of a broken rule stay in the database that all schedules share. Only the schedule that broke it first is accused.
func TestARuleOfTheTeamIsBrokenByTheFirstScheduleThatDoesSo(t *testing.T) {
	t.Parallel()
	const rule = "always: {one-order: SELECT request_key FROM shop_orders GROUP BY request_key HAVING count(*) > 1}\nevidence:"
	clean(t, searchService(t, rig.Options{Target: orders(t, "evidence:", rule)}, true))

	// Without a reduction, several schedules break it.
	got, err := open(t, rig.Options{Target: orders(t, "evidence:", rule, inTransaction, checkThenInsert)}).Explore(t.Context(),
		explore.Options{Preemptions: schedule.Unbounded, KeepGoing: true})
	if err != nil {
		t.Fatal(err)
	}
	broken := 0
	for _, c := range got.Outcomes {
		if c.Outcome.Breaks("always") {
			broken += c.Count
		}
	}
	named := slices.ContainsFunc(got.Open, func(why string) bool {
		return strings.Contains(why, fmt.Sprintf("schedule %d broke a rule", got.First)) && strings.Contains(why, "The query one-order returned 1 row, such as request_key ")
	})
	if broken != 1 || got.Violating < 2 || !named {
		t.Errorf("%d of %d schedules are accused: %+v, open %q", broken, got.Violating, got.Outcomes, got.Open)
	}
}

// A queue places its orders after it has answered. The target file says how long that takes, and the check before a run finds out if it does not.
func TestAServiceMayActWithinTheStatedTimeAfterItsAnswer(t *testing.T) {
	t.Parallel()
	const queue, unclaimed, stated = "[./orders, -mode, queue]", "[./orders, -mode, queue-unclaimed]", "effects_within: 1s\nevidence:"
	if _, err := exploration.OpenExploration(t.Context(), rig.Options{Target: orders(t, inTransaction, slowQueue), Dir: t.TempDir()}); err == nil || !strings.Contains(err.Error(), "add this line to the target file: effects_within: ") {
		t.Errorf("not stated: %v", err)
	}
	right := searchService(t, rig.Options{Target: orders(t, inTransaction, queue, "evidence:", stated), Quiet: quietFor}, true)
	if right.Exit() != 0 {
		t.Errorf("%s, open %q", right.Sentence(), right.Open)
	}
	broken := searchService(t, rig.Options{Target: orders(t, inTransaction, unclaimed, "evidence:", stated), Quiet: quietFor}, false)
	if broken.Exit() != 1 || !broken.Schedule.Outcome.Breaks("at-most-once") {
		t.Errorf("%s, open %q", broken.Sentence(), broken.Open)
	}

	r := storm(t, orders(t, inTransaction, queue, "evidence:", stated), "race")
	if list := complaints(r); len(list) > 0 {
		t.Errorf("%+v", list)
	}
	r = storm(t, orders(t, inTransaction, unclaimed, "evidence:", stated), "race")
	if got := violated(r); !slices.Contains(got, "at-most-once") {
		t.Errorf("violated %v", got)
	}
	race, err := scenarios.Find("race")
	if err != nil {
		t.Fatal(err)
	}
	_, err = run.Run(t.Context(), explored, run.Options{Scenario: race, Target: orders(t, inTransaction, slowQueue), Seed: 1, Dir: t.TempDir()})
	if !errors.Is(err, service.ErrTargetFile) || !strings.Contains(err.Error(), "add this line to the target file: effects_within: ") {
		t.Errorf("not stated: %v", err)
	}
}

// The answer comes before the COMMIT, which is a step like any other: if it fails, the order is gone.
func TestACommitAfterTheAnswerIsACrashPoint(t *testing.T) {
	t.Parallel()
	tested := orders(t, inTransaction, "[./orders, -mode, commit-later]", "auth:", "answers: {in_flight: []}\nrecovers_within: 1s\neffects_within: 2s\nauth:")
	got, err := open(t, rig.Options{Target: tested, Quiet: quietFor}).Crash(t.Context(), crashes.Options{Faults: []string{"cut-before"}})
	lost := slices.ContainsFunc(got.Points, func(p schedule.CrashPoint) bool {
		return strings.EqualFold(p.SQL, "commit") && p.Saw == "done" && p.Outcome.Breaks("acked-durable")
	})
	if err != nil || got.Exit() != 1 || !lost {
		t.Errorf("%s: %+v; %v", got.Sentence(), got.Points, err)
	}
}

// slowQueue places its order far from both limits: after what counts as prompt, and before the wait for evidence ends.
const slowQueue = "[./orders, -mode, queue, -queued-for, 1500ms]"
