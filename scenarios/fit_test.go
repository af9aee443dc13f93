package scenarios

import (
	"reflect"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/idemstorm/idemstorm/harness/engine/workload"
)

func TestFittedScenariosAreValidAndDoNotOverloadTheService(t *testing.T) {
	all, err := All()
	if err != nil {
		t.Fatal(err)
	}
	rapid.Check(t, func(t *rapid.T) {
		upTo := func(name string, most time.Duration) time.Duration {
			return time.Duration(rapid.Int64Range(0, int64(most/time.Millisecond)).Draw(t, name)) * time.Millisecond
		}
		pace := Pace{quick + 1 + upTo("request", time.Minute), upTo("setup", time.Minute), rapid.IntRange(0, 1000).Draw(t, "effects")}.Rounded()
		if read, err := ParsePace(pace.String()); err != nil || read != pace {
			t.Fatalf("%s is read as %s: %v", pace, read, err)
		}
		start := upTo("start", 2*time.Minute)
		for _, s := range all {
			if !s.Fit {
				continue
			}
			fitted := s.Fitted(pace).AfterRestarts(start)
			if err := fitted.Validate(); err != nil || fitted.Fit {
				t.Fatalf("%s: %v", s.Name, err)
			}
			for _, ph := range fitted.Workload.Phases {
				queue := time.Duration(ph.Clients*max(1, ph.Duplicates)) * pace.Request
				switch {
				case fitted.sweeps(ph.Name):
					if ph.Keys <= pace.Effects || ph.Clients != ph.Keys {
						t.Fatalf("%s: %d keys and %d clients for %s", s.Name, ph.Keys, ph.Clients, pace)
					}
				case ph.Loop == workload.Open:
					if ph.Rate*pace.Request.Seconds() > 1.001 {
						t.Fatalf("%s: %v requests a second for %s", s.Name, ph.Rate, pace)
					}
				case queue > ph.Deadline.Std():
					t.Fatalf("%s: requests of %s queue for %v, and clients wait for %v", s.Name, ph.Name, queue, ph.Deadline)
				}
			}
		}
	})
}

func TestAQuickServiceGetsTheScenarioAsItIsWritten(t *testing.T) {
	written, err := Find("outage")
	if err != nil {
		t.Fatal(err)
	}
	got := written.Fitted(Pace{Request: quick, Setup: quick, Effects: fewEffects}.Rounded()).AfterRestarts(time.Second)
	if got.Fit = true; !reflect.DeepEqual(got, written) {
		t.Errorf("got %+v", got)
	}
}

func TestTrafficWaitsForAKilledServerThatStartsSlowly(t *testing.T) {
	s, err := Find("outage")
	if err != nil {
		t.Fatal(err)
	}
	starts := s.AfterRestarts(time.Minute).Workload.Starts()
	if starts["without"] != s.Workload.Starts()["without"] || starts["traffic"] != time.Minute+s.Workload.Starts()["traffic"] {
		t.Errorf("the phases start at %v", starts)
	}
}
