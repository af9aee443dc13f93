package stages

import (
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/probe"
)

var demands = map[string]probe.Demand{
	"check": probe.Checks, "explore": probe.Searches, "pair-1": probe.Searches, "crash-points": probe.Crashes, "answers": probe.SendsFew,
	"race": probe.SendsLoad, "storm": probe.SendsLoad, "errors": probe.SendsLoad, "up": probe.SendsLoad,
	"explore-for-a-long-time": probe.Searches,
}

// planned reads stages such as "check:passed explore". Two may run at a time.
func planned(stages string) *scheduler {
	states := map[string]state{"running": running, "under-way": underWay, "passed": passed, "not-passed": notPassed, "ended-test": endedTest}
	s := &scheduler{width: usualWidth, widens: true}
	for stage := range strings.FieldsSeq(stages) {
		name, how, _ := strings.Cut(stage, ":")
		s.plan, s.states = append(s.plan, probe.Stage{Name: name, Demand: demands[name]}), append(s.states, states[how])
	}
	return s
}

func TestWhichStagesBegin(t *testing.T) {
	for rule, c := range map[string]struct {
		stages string
		given  func(*scheduler)
		begin  string
	}{
		"the check runs alone":                      {"check explore race", nil, "check"},
		"unless the service mostly waits":           {"check:running explore race crash-points", func(s *scheduler) { s.overlapWaits(3) }, "explore crash-points"},
		"a search has its first orders to itself":   {"check:passed explore answers race", nil, "explore"},
		"then a stage with few requests joins it":   {"check:passed explore:under-way race answers", nil, "answers"},
		"but not if the service starts slowly":      {"explore:under-way answers", func(s *scheduler) { s.startsSlowly = true }, ""},
		"nor if it needs a testbed of its own":      {"explore:under-way answers", func(s *scheduler) { s.misled = mostMisled }, ""},
		"a slow start is not paid for a short wait": {"explore:passed answers:running race", func(s *scheduler) { s.startsSlowly = true }, ""},
		"a wide test runs all but a second search":  {"explore:running pair-1 race storm errors", (*scheduler).widen, "race storm"},
		"the urgent stages begin first":             {"explore:passed storm race crash-points", nil, "crash-points race"},
		"one at a time, the plan decides":           {"explore:passed storm race crash-points", (*scheduler).takeTurns, "storm"},
		"early acknowledgements put crashes first":  {"check:passed explore crash-points race", (*scheduler).crashFirst, "crash-points"},
		"a lesser result keeps no stage waiting":    {"race:running storm:not-passed errors", nil, "errors"},
		"no later stage follows the end":            {"race storm:ended-test errors", nil, "race"},
		"unless all are to run":                     {"race storm:ended-test errors", func(s *scheduler) { s.all = true }, "race errors"},
	} {
		s := planned(c.stages)
		if c.given != nil {
			c.given(s)
		}
		var begun []string
		awaited := slices.IndexFunc(s.states, func(s state) bool { return !s.ended() })
		for n, found := s.next(awaited); found; n, found = s.next(awaited) {
			s.states[n], begun = running, append(begun, s.plan[n].Name)
		}
		if got := strings.Join(begun, " "); got != c.begin {
			t.Errorf("%s: began %q, want %q", rule, got, c.begin)
		}
	}
}

func TestAStageThatIsLeftOutMayJoinAfterTheOneThatItFollows(t *testing.T) {
	for _, joins := range []bool{false, true} {
		s := planned("crash-points:running storm")
		s.plan[1].LeftOut, s.plan[1].Follows, s.plan[1].Joins = "it lacks a time", "crash-points", func(calibration.Calibration) bool { return joins }
		if _, begins := s.next(0); begins || !s.haveAllBegun() {
			t.Errorf("it does not wait, or other stages wait for it")
		}
		s.states[0] = passed
		s.admit("crash-points", calibration.Calibration{})
		if n, begins := s.next(1); !begins || n != 1 || (s.plan[1].LeftOut == "") != joins {
			t.Errorf("joins %v: stage %d, %v, left out because %q", joins, n, begins, s.plan[1].LeftOut)
		}
	}
}

func TestAStageCoversAnotherOnlyWhileItCanPass(t *testing.T) {
	for stages, want := range map[string]bool{"race": true, "race:running": true, "race:passed": true, "race:not-passed": false, "storm": false} {
		if got := planned(stages).covers("race"); got != want {
			t.Errorf("%s: %v", stages, got)
		}
	}
}

func TestTestbedsOpenAheadOnlyBesideTheExplorer(t *testing.T) {
	for stages, want := range map[string]int{"check explore answers race": 2, "check explore answers race storm errors": 3, "check race": 0} {
		s := planned(stages)
		if s.overlapWaits(1); s.firstSenders() != want {
			t.Errorf("%s: %d", stages, s.firstSenders())
		}
	}
}
