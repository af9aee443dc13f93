//go:build live

package live

import (
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/crashes"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/target"
)

// locks is the target file of a service that claims in Redis and pays in PostgreSQL. claim says how it claims.
func locks(t testing.TB, claim string, changes ...string) target.Target {
	t.Helper()
	program := built(t, "locks")
	return targetOf(t, "testdata/locks/locks.yaml", append(changes, "./locks", program, "CLAIM: constraint", "CLAIM: "+claim)...)
}

// A claim in Redis and money in PostgreSQL are one schedule. Each mistake is convicted by the step that makes it one, and the counterexample replays.
func TestARaceBetweenRedisAndPostgreSQLIsFound(t *testing.T) {
	t.Parallel()
	for claim, shows := range map[string]string{
		"get-then-set":      "GET lock:",
		"lock-that-expires": "5s pass, and lock:",
		"lock-of-another":   "DEL lock:",
	} {
		t.Run(claim, func(t *testing.T) {
			got, err := open(t, rig.Options{Target: locks(t, claim)}).Explore(t.Context(), explore.Options{Preemptions: explore.Rising, Symmetry: true, Reduce: true})
			if err != nil {
				t.Fatal(err)
			}
			if got.Exit() != 1 || got.Schedule == nil || got.Schedule.Outcome.Violated[0].Invariant != "at-most-once" {
				t.Fatalf("%s: %q", got.Sentence(), got.Open)
			}
			if !slices.ContainsFunc(got.Schedule.Steps, func(s schedule.Taken) bool { return strings.HasPrefix(s.Step.SQL, shows) }) {
				t.Errorf("the counterexample lacks %q: %+v", shows, shape(got.Schedule))
			}
			replaysService(t, got.Schedule)
		})
	}
}

// With a constraint in the table the lock may fail in any way. The reduction leaves out no outcome that one preemption brings about.
func TestALockInRedisBeforeAConstraintIsClean(t *testing.T) {
	t.Parallel()
	target := locks(t, "constraint")
	reduced := searchService(t, rig.Options{Target: target}, true)
	clean(t, reduced)
	all, err := open(t, rig.Options{Target: target}).Explore(t.Context(), explore.Options{Preemptions: 1, Symmetry: true, KeepGoing: true})
	if err != nil {
		t.Fatal(err)
	}
	clean(t, all)
	for _, outcome := range outcomes(all) {
		if !slices.Contains(outcomes(reduced), outcome) {
			t.Errorf("%d schedules lack an outcome of all schedules: %v", reduced.Schedules, outcome)
		}
	}
}

// A request that waits for a lock may write the time into each attempt. One that has lost its lock may end with an error, although nothing else failed.
func TestARequestMayWaitForALockAndGiveUpWhenItIsLost(t *testing.T) {
	t.Parallel()
	got, err := open(t, rig.Options{Target: locks(t, "lock-that-is-waited-for")}).Explore(t.Context(), explore.Options{Preemptions: 1, Symmetry: true, Reduce: true, Hurried: true})
	if err != nil {
		t.Fatal(err)
	}
	clean(t, got)
	if !slices.ContainsFunc(got.Outcomes, func(o schedule.OutcomeCount) bool { return slices.Contains(o.Outcome.Answers, "failed") }) {
		t.Errorf("no request lost its lock: %+v", got.Outcomes)
	}
}

// A service may keep everything in Redis. Then it lists its payments itself.
func TestAServiceWithoutASQLDatabaseIsExplored(t *testing.T) {
	t.Parallel()
	inRedis := func(claim string) target.Target {
		return targetOf(t, "testdata/locks/redis.yaml", "./locks", built(t, "locks"), "lock-that-stays", claim,
			"request:", "answers: {in_flight: [409]}\nrecovers_within: 3s\nrequest:")
	}
	clean(t, searchService(t, rig.Options{Target: inRedis("lock-that-stays")}, true))
	got := searchService(t, rig.Options{Target: inRedis("get-then-set")}, true)
	if got.Exit() != 1 || got.Schedule.Outcome.Violated[0].Invariant != "at-most-once" {
		t.Errorf("get-then-set: %s: %q", got.Sentence(), got.Open)
	}
	crash, err := open(t, rig.Options{Target: inRedis("lock-that-stays")}.WithCrashLimits()).Crash(t.Context(), crashes.Options{Faults: []string{"kill-server"}})
	if err != nil {
		t.Fatal(err)
	}
	if !slices.ContainsFunc(crash.Points, func(p schedule.CrashPoint) bool { return p.Outcome.Breaks("recovers") }) {
		t.Errorf("nobody gets the key of a killed process again, and nothing was said: %+v", crash)
	}
}

// Values may be secret: a schedule shows the keys.
func TestAScheduleShowsKeysOfRedisAndNoValues(t *testing.T) {
	t.Parallel()
	got := searchService(t, rig.Options{Target: locks(t, "get-then-set")}, false)
	if got.Schedule == nil {
		t.Fatal(got.Sentence())
	}
	for _, taken := range got.Schedule.Steps {
		if strings.Contains(taken.Step.SQL, "payment") && taken.Step.Store == schedule.Redis {
			t.Errorf("%s shows a value", taken.Step.SQL)
		}
	}
}
