package scenarios

import (
	"reflect"
	"strings"
	"testing"
	"time"
)

func TestFaultsFollowTheirPhaseUnlessTimeIsTheSubject(t *testing.T) {
	for name, want := range map[string]string{ // the phase of each fault, and the length of an open loop
		"errors":             "failing",
		"lock-expires":       "race race",
		"crash":              "before before lost-answers killed",
		"outage":             "without without traffic traffic traffic interrupted 3.6s",
		"redis-outage":       "without without traffic traffic traffic 4s",
		"stores-outage":      "without without traffic traffic 4s",
		"provider-times-out": "4s",
		"in-flight":          "",
	} {
		s, err := Find(name)
		if err != nil {
			t.Fatal(err)
		}
		written, _ := Find(name)
		got := s.OnEvents()
		if err := got.Validate(); err != nil || !reflect.DeepEqual(s, written) {
			t.Errorf("%s: %v, or the scenario itself has changed", name, err)
		}
		var words []string
		for _, f := range got.Faults {
			words = append(words, f.Phase)
		}
		for _, ph := range got.Workload.Phases {
			if ph.For > 0 {
				words = append(words, ph.For.Std().String())
			}
		}
		if tied := strings.TrimSpace(strings.Join(words, " ")); tied != want {
			t.Errorf("%s: %q, want %q", name, tied, want)
		}
		if err := s.Fitted(Pace{Request: time.Second}).AfterRestarts(5 * time.Second).OnEvents().Validate(); err != nil {
			t.Errorf("%s for a slow service: %v", name, err)
		}
	}
}

func TestOnlyTheFaultsThatCrashPointsCauseAreLeftOut(t *testing.T) {
	for name, fewer := range map[string]int{"crash": 2, "outage": 0} {
		s, err := Find(name)
		got := s.WithoutCrashPoints()
		if err != nil || got.OnEvents().Validate() != nil || len(s.Faults)-len(got.Faults) != fewer {
			t.Errorf("%s: %+v, %v", name, got.Faults, err)
		}
	}
}
