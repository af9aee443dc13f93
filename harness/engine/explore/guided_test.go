package explore

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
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

func TestReversalsFindTheOutcomesOfBruteForceAmongThreeOrIdenticalActors(t *testing.T) {
	ops := rapid.SampledFrom([]op{{"read", "a"}, {"write", "a"}, {"read", "b"}, {"write", "b"}, {"lock", "l"}, {"unlock", "l"}, {"local", ""}})
	rapid.Check(t, func(r *rapid.T) {
		three := &sim{programs: rapid.SliceOfN(rapid.SliceOfN(ops, 1, 2), 3, 3).Draw(r, "programs")}
		want := searched(t, three, Options{Preemptions: schedule.Unbounded})
		got := searched(t, longSim{three}, Options{Preemptions: schedule.Unbounded, Reduce: true})
		if diff := cmp.Diff(signatures(want), signatures(got)); diff != "" || !got.Complete {
			r.Fatalf("%s\n%s", got.Claim(), diff)
		}

		twins := &sim{programs: slices.Repeat([][]op{rapid.SliceOfN(ops, 1, 5).Draw(r, "program")}, 2)}
		want = searched(t, twins, Options{Preemptions: schedule.Unbounded})
		got = searched(t, longSim{twins}, Options{Preemptions: Rising, Reduce: true, Symmetry: true, Classes: []string{"a", "a"}})
		if diff := cmp.Diff(withMirrors(want), withMirrors(got)); diff != "" || !got.Complete {
			r.Fatalf("%s\n%s", got.Claim(), diff)
		}
	})
}

// withMirrors lists the outcomes of two simulated actors, each also with the actors swapped.
func withMirrors(r schedule.Result) map[string]bool {
	all := map[string]bool{}
	swap := strings.NewReplacer("0", "1", "1", "0")
	for _, c := range r.Outcomes {
		a, _, _ := strings.Cut(c.Outcome.Answers[0], " stopped")
		b, _, _ := strings.Cut(c.Outcome.Answers[1], " stopped")
		all[a+"|"+b+"|"+c.Outcome.Record], all[swap.Replace(b+"|"+a+"|"+c.Outcome.Record)] = true, true
	}
	return all
}

func TestStepsThatConflictWithNothingAddNoSchedules(t *testing.T) {
	long := func(own string) []op { return slices.Concat(program("write", own, 30), []op{{"write", "a"}}) }
	r := newReversals(Options{Reduce: true}, &misses{known: map[string]string{}})
	s := newSearch(r.opts)
	s.system = longSim{&sim{programs: [][]op{long("b"), long("c")}}}
	if done, err := s.all(t.Context(), r, time.Hour); !done || err != nil || s.result.Schedules != 2 {
		t.Errorf("%d schedules, want the two orders of the one conflict; %v", s.result.Schedules, err)
	}
}

func TestAViolatingScheduleKeepsOnlyTheSwitchesThatItNeeds(t *testing.T) {
	steps := []op{{"write", "b"}, {"read", "a"}, {"write", "b"}, {"write", "a"}}
	system := longSim{&sim{programs: [][]op{steps, steps}, violated: func(o schedule.Outcome) bool {
		return strings.HasPrefix(o.Answers[0], "a=;") && strings.HasPrefix(o.Answers[1], "a=;")
	}}}
	var alternating []schedule.Switch
	for at := range 3 {
		for actor := range 2 {
			step := (&simRun{programs: system.programs, at: []int{at, at}}).step(actor)
			alternating = append(alternating, schedule.Switch{After: newNamer().name(step), To: 1 - actor})
		}
	}
	found, err := play(t.Context(), system, newSwitchWalk(Options{}, alternating))
	if err != nil || found.Preemptions() != 6 {
		t.Fatalf("%d preemptions, %v", found.Preemptions(), err)
	}
	s := newSearch(Options{})
	s.system = system
	if short := s.shrink(t.Context(), found, "at-most-once"); short.Preemptions() != 1 || !short.Outcome.Breaks("at-most-once") {
		t.Errorf("%d preemptions, %+v", short.Preemptions(), short.Outcome)
	}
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
