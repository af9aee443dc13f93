package explore

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/idemstorm/idemstorm/harness/schedule"
)

// longSim is a simulated system that is explored like one with long requests.
type longSim struct{ *sim }

func (longSim) long() bool { return true }

func TestTheGuidedSearchPlaysEveryScheduleWithinItsBoundOnce(t *testing.T) {
	for _, c := range []struct{ actors, steps, bound int }{{2, 4, 0}, {2, 4, 1}, {2, 4, 3}, {3, 3, 2}} {
		system := longSim{&sim{programs: slices.Repeat([][]op{program("write", "a", c.steps)}, c.actors)}}
		got := searched(t, system, Options{Preemptions: c.bound})
		if want := within(c.actors, c.steps, c.bound); got.Schedules != want || !got.Complete {
			t.Errorf("%+v: %d schedules, want %d", c, got.Schedules, want)
		}
	}
}

func TestTheGuidedSearchFindsTheOutcomesOfBruteForce(t *testing.T) {
	ops := rapid.SampledFrom([]op{{"read", "a"}, {"write", "a"}, {"read", "b"}, {"write", "b"}, {"lock", "l"}, {"unlock", "l"}, {"local", ""}})
	rapid.Check(t, func(r *rapid.T) {
		system := &sim{programs: rapid.SliceOfN(rapid.SliceOfN(ops, 1, 5), 2, 2).Draw(r, "programs")}
		want := searched(t, system, Options{Preemptions: schedule.Unbounded})
		got := searched(t, longSim{system}, Options{Preemptions: Rising, Reduce: true})
		if diff := cmp.Diff(signatures(want), signatures(got)); diff != "" || !got.Complete {
			r.Fatalf("%s\n%s", got.Claim(), diff)
		}
	})
}

func TestAGuidedSearchThatEndsEarlyDoesNotPass(t *testing.T) {
	system := longSim{&sim{programs: slices.Repeat([][]op{program("write", "a", 6)}, 2)}}
	for short, passes := range []bool{true, false} {
		got := searched(t, system, Options{Preemptions: Rising, Schedules: within(2, 6, enough) - short})
		if (got.Exit() == 0) != passes || got.Preemptions != enough-short {
			t.Errorf("%d schedules short: %s; %s", short, got.Sentence(), got.Claim())
		}
	}
}

func TestOneKillStrikesBetweenAnyTwoDurableEffects(t *testing.T) {
	var steps []namedStep
	names := newNamer()
	for _, sql := range []string{"SELECT", "BEGIN", "UPDATE", "COMMIT;", "BEGIN", "SELECT", "COMMIT", "BEGIN", "UPDATE", "ROLLBACK", "UPDATE"} {
		steps = append(steps, names.take(schedule.Step{Kind: schedule.Statement, SQL: sql, Writes: sql == "UPDATE"}))
	}
	plan, same := planRounds(steps, []Fault{{Name: "before", Fatal: true}, {Name: "after", Fatal: true, Late: true}, {Name: "error"}})
	got := map[string][]int{}
	for _, p := range slices.Concat(plan[:restRound]...) {
		got[p.fault.Name] = append(got[p.fault.Name], p.step)
	}
	if diff := cmp.Diff(map[string][]int{"before": {3, 10}, "after": {10}, "error": {3, 10}}, got); diff != "" {
		t.Error(diff)
	}
	if same != 2*len(steps)-3 || len(plan[restRound]) != len(steps)-2 {
		t.Errorf("%d kills were left out, and %d points come last", same, len(plan[restRound]))
	}
}
