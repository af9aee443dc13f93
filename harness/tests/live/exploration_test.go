//go:build live

package live

import (
	"maps"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/probe/exploration"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/crashes"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
)

var (
	everything = explore.Options{Preemptions: schedule.Unbounded, KeepGoing: true}
	reduced    = explore.Options{Preemptions: schedule.Unbounded, KeepGoing: true, Reduce: true, Symmetry: true}
)

func search(t testing.TB, l *exploration.Exploration, o explore.Options) schedule.Result {
	t.Helper()
	result, err := l.Explore(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	return result
}

// clean requires that nothing is violated or left open.
func clean(t testing.TB, r schedule.Result) {
	t.Helper()
	if r.Exit() != 0 {
		t.Errorf("%s: %s\n%s\nopen %q\noutcomes %q", r.Name, r.Sentence(), r.Claim(), r.Open, outcomes(r))
	}
	t.Logf("%s: %s, %v", r.Name, r.Claim(), r.Took.Round(time.Millisecond))
}

func outcomes(r schedule.Result) []string {
	set := map[string]bool{}
	for _, c := range r.Outcomes {
		set[c.Outcome.Fingerprint()] = true
	}
	return slices.Sorted(maps.Keys(set))
}

func TestTheReferenceIsCleanAndReductionChangesNothing(t *testing.T) {
	t.Parallel()
	l := open(t, rig.Options{})
	few := search(t, l, reduced)
	clean(t, few)
	all := search(t, l, everything)
	clean(t, all)
	if diff := cmp.Diff(outcomes(all), outcomes(few)); diff != "" {
		t.Errorf("outcomes differ (- all, + reduced):\n%s", diff)
	}
	if few.Schedules*4 > all.Schedules {
		t.Errorf("%d schedules of %d are no reduction", few.Schedules, all.Schedules)
	}
}

// Serializable claims roll each other back many times, so preemptions are bounded.
func TestEveryStrategyIsClean(t *testing.T) {
	t.Parallel()
	for _, strategy := range contract.Strategies[1:] {
		t.Run(strategy.Name, func(t *testing.T) {
			o := reduced
			if strategy.Name == "serializable" || strategy.Name == "row-lock" {
				o.Preemptions = 2
			}
			options := rig.Options{Strategy: strategy.Name}
			clean(t, search(t, open(t, options), o))
		})
	}
}

func TestReductionChangesNothingIfAClaimIsALock(t *testing.T) {
	t.Parallel()
	l := open(t, rig.Options{Strategy: "in-transaction"})
	fewer, every := reduced, everything
	fewer.Hurried, every.Hurried = true, true // TestEveryStrategyIsClean waits for the lock's time-out
	few, all := search(t, l, fewer), search(t, l, every)
	clean(t, few)
	clean(t, all)
	if diff := cmp.Diff(outcomes(all), outcomes(few)); diff != "" || few.Schedules >= all.Schedules {
		t.Errorf("%d schedules of %d; outcomes (- all, + reduced):\n%s", few.Schedules, all.Schedules, diff)
	}
}

func TestThreeDuplicatesAreCleanWithOnePreemption(t *testing.T) {
	t.Parallel()
	l := open(t, rig.Options{Requests: 3})
	o := reduced
	o.Preemptions = 1
	clean(t, search(t, l, o))
}

func TestTheReferenceIsCleanUnderStricterIsolation(t *testing.T) {
	t.Parallel()
	for _, level := range []string{"repeatable read", "serializable"} {
		t.Run(level, func(t *testing.T) {
			clean(t, search(t, open(t, rig.Options{Isolation: level}), reduced))
		})
	}
}

// In one process the requests share a connection pool. Only one of them runs at a time, so each statement can be assigned.
func TestTheReferenceIsCleanOnOneSharedProcess(t *testing.T) {
	t.Parallel()
	clean(t, search(t, open(t, rig.Options{OneProcess: true}), reduced))
}

func TestTheReferenceIsCleanInEveryCase(t *testing.T) {
	t.Parallel()
	for _, c := range rig.Cases {
		if c.Name == "duplicates" {
			continue // the tests above
		}
		t.Run(c.Name, func(t *testing.T) {
			o := reduced
			o.Preemptions = 1
			clean(t, search(t, open(t, rig.Options{Case: c.Name}), o))
		})
	}
}

// shape is the part of a counterexample that is the same each time: actors, statements and results, without keys and row numbers.
func shape(s *schedule.Schedule) (out []string) {
	for _, taken := range s.Steps {
		out = append(out, s.Actors[taken.Step.Actor]+": "+taken.Step.SQL)
	}
	return append(out, s.Outcome.Fingerprint())
}

func TestARaceIsFoundEveryTimeWithTheSameCounterexample(t *testing.T) {
	t.Parallel()
	l := open(t, rig.Options{Variant: "select-then-insert"})
	o := reduced
	o.KeepGoing = false
	var first *schedule.Schedule
	for n := range 15 {
		got := search(t, l, o)
		if got.Violating != 1 || got.Schedule == nil {
			t.Fatalf("run %d: %s", n+1, got.Sentence())
		}
		if first == nil {
			first = got.Schedule
		}
		if diff := cmp.Diff(shape(first), shape(got.Schedule)); diff != "" {
			t.Fatalf("run %d: another counterexample:\n%s", n+1, diff)
		}
	}
	path := filepath.Join(t.TempDir(), "schedule.json")
	if err := first.Save(path); err != nil {
		t.Fatal(err)
	}
	replays(t, path, shape(first))
}

// replays plays a saved schedule in a new exploration that is opened from the file. It must fit at the first attempt.
func replays(t *testing.T, path string, want []string) {
	t.Helper()
	saved, err := schedule.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	l := open(t, rig.Options{}.FromSetup(saved.Setup))
	scenario, err := l.Scenario()
	if err != nil {
		t.Fatal(err)
	}
	again, err := explore.Replay(t.Context(), l.System(scenario), saved)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, shape(again)); diff != "" {
		t.Errorf("it ended otherwise:\n%s", diff)
	}
}

func TestTheReferenceSurvivesEveryCrashPoint(t *testing.T) {
	t.Parallel()
	survives(t, crashes.Options{}, 55)
	survives(t, crashes.Options{Cross: true, Faults: []string{"kill-server-after"}}, 6)
	survives(t, crashes.Options{Replayed: true, Faults: []string{"cut-after"}}, 5)
}

func TestTheReferenceSurvivesStatementsThatHang(t *testing.T) {
	t.Parallel()
	survives(t, crashes.Options{Faults: []string{"hang"}}, 5)
}

// survives requires that every crash point was struck and nothing is violated.
func survives(t *testing.T, o crashes.Options, points int) {
	t.Helper()
	got, err := openAlone(t, rig.Options{StaleAfter: 300 * time.Millisecond, Deadline: 2 * time.Second}).Crash(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range got.Points {
		if len(p.Outcome.Violated) > 0 {
			t.Errorf("%s at step %d: saw %s, then %s: %v", p.Fault, p.Step, p.Saw, p.Final, p.Outcome.Violated)
		}
	}
	if got.Exit() != 0 || len(got.Points) < points {
		t.Errorf("%s: %d points; open %q", got.Name, len(got.Points), got.Open)
	}
	t.Logf("%s: %d points in %v", got.Name, len(got.Points), got.Took.Round(time.Millisecond))
}

func TestACompletionAfterTheCommitIsConvictedByItsCrashPoints(t *testing.T) {
	t.Parallel()
	l := openAlone(t, rig.Options{Variant: "completion-after-commit", StaleAfter: 300 * time.Millisecond, Deadline: 2 * time.Second})
	got, err := l.Crash(t.Context(), crashes.Options{Faults: []string{"kill-server", "kill-server-after"}})
	if err != nil {
		t.Fatal(err)
	}
	twice := slices.ContainsFunc(got.Points, func(p schedule.CrashPoint) bool { return p.Outcome.Executions == 2 && p.Fault == "kill-server-after" })
	if got.Exit() != 1 || !twice {
		t.Errorf("%s", got.Sentence())
	}
}
