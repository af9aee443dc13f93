package calibration

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/jobs"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/renewal"
)

func TestNoFieldIsLostWhenCalibrationsAreJoined(t *testing.T) {
	full := Calibration{
		Serving: Serving{Stepless: true}, Way: &renewal.Way{}, Waits: operation.Waits{Effects: time.Second, NothingFollows: true},
		RefusesReplay: 409, Work: &Work{}, Check: &Check{}, Assumed: []string{"a"},
		Explored: &Explored{}, OrderedAll: true, InProgress: []string{"b"}, LastingRefusals: []string{"c"},
		Takeover: time.Second, ClaimsAge: true, KeepsWaiting: true, Recovered: time.Second, StruckAll: true, LosesSetup: true,
		Proved: []string{"d"}, Struck: []string{"e"}, StruckWork: []Sender{{}}, LeftOpen: true, WaitedInVain: true, ClaimLasts: time.Second,
		FailsOpen: true, RepeatsError: true, HasLimit: true, Idle: &jobs.Idle{}, WatchedVisitors: true, OtherClients: "f",
	}
	for field, value := range reflect.ValueOf(full).Fields() {
		if value.IsZero() {
			t.Errorf("give %s a value in this test", field.Name)
		}
	}
	for _, joined := range []Calibration{full.With(Calibration{}), Calibration{}.With(full), full.With(full)} {
		if !reflect.DeepEqual(joined, full) {
			t.Errorf("got %+v", joined)
		}
	}
}

func TestTwoStagesDoNotSeeWhatTheOtherAdds(t *testing.T) {
	known := Calibration{InProgress: make([]string, 0, 8)}
	one := known.With(Calibration{InProgress: []string{"busy"}})
	known.With(Calibration{InProgress: []string{"locked"}})
	if len(known.InProgress) != 0 || !slices.Equal(one.InProgress, []string{"busy"}) {
		t.Errorf("%v and %v", known.InProgress, one.InProgress)
	}
}

func TestAMeasuredWaitChangesOnlyTheCopyOfATargetThatStatesNone(t *testing.T) {
	known := Calibration{Waits: operation.Waits{Effects: 3 * time.Second}}
	for line, want := range map[string]time.Duration{"": 3 * time.Second, "effects_within: 1s": time.Second} {
		stated, err := target.Parse("idemstorm.yaml", []byte("version: 6\nstart: {command: [serve]}\nrequest: {path: /pay}\n"+line))
		before := stated.Effects()
		if got := known.Complete(stated).Effects(); err != nil || got != want || stated.Effects() != before {
			t.Errorf("with %q: %v, and %v in the original: %v", line, got, stated.Effects(), err)
		}
	}
}
