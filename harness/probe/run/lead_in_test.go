package run

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
	"github.com/idemstorm/idemstorm/scenarios"
)

func gatedScenario(t *testing.T, name string, o Options) (scenarios.Scenario, *target.Target) {
	t.Helper()
	const file = "start: {command: [./shop]}\nrequest: {path: /orders}\nevidence: {executions: SELECT key FROM orders}\n"
	shop, errTarget := target.Parse("shop.yaml", []byte(file))
	s, errScenario := scenarios.Find(name)
	if err := errors.Join(errTarget, errScenario); err != nil {
		t.Fatal(err)
	}
	o.addGates(&s)
	return s.For(shop), &shop
}

func TestEachQuickScenarioGetsEnoughRequestsForItsLimits(t *testing.T) {
	for _, name := range []string{"mismatch", "race", "storm", "outage", "in-flight"} {
		for _, pace := range []scenarios.Pace{{}, {Request: time.Second}} {
			s, shop := gatedScenario(t, name, Options{P99: time.Second, MaxErrors: new(0.01)})
			s = s.Fitted(pace)
			added := leadIns(s, shop, (&run{pace: pace}).spare(), false, 0)
			s.Workload.Phases = slices.Concat(added, s.Workload.Phases)
			if err := s.Validate(); err != nil || len(added) != 1 {
				t.Fatalf("%s: %d phases were added; %v", name, len(added), err)
			}
			if got := expectedSamples(s, shop, invariant.Undisturbed); got < float64(stats.SamplesNeeded(0.99)) {
				t.Errorf("%s at pace %v: %g samples", name, pace, got)
			}
			if disturbs := len(s.Faults) > 0 || s.NeedsHold(); disturbs && int64(added[0].Keys) < stats.SamplesNeeded(0.99) {
				t.Errorf("%s at pace %v: only %d requests come before its faults", name, pace, added[0].Keys)
			}
			if again := leadIns(s, shop, (&run{pace: pace}).spare(), false, 0); len(again) > 0 {
				t.Errorf("%s at pace %v: the saved scenario would grow again", name, pace)
			}
		}
	}
}

func TestOnlyAGateWithTooFewSamplesAddsPhases(t *testing.T) {
	for _, c := range []struct {
		group    string
		quantile float64
		shapes   []string
	}{
		{"all", 0.9, nil},
		{"target done", 0.999, []string{"traffic"}},
		{"target replay", 0.5, []string{"traffic", "again"}},
		{"target in-flight", 0.999, nil},
	} {
		s, shop := gatedScenario(t, "race", Options{})
		s.Gates = []invariant.Gate{{Group: c.group, Quantile: c.quantile, Limit: time.Second}}
		var shapes []string
		for _, ph := range leadIns(s, shop, ampleSamples, false, 0) {
			shapes = append(shapes, ph.Shape)
		}
		if !slices.Equal(shapes, c.shapes) {
			t.Errorf("%+v: %v", c, shapes)
		}
	}
}

func TestRepeatedRequestsAreSamplesUnlessAFaultDisturbsThem(t *testing.T) {
	for name, phases := range map[string]int{"race": 0, "outage": 1} {
		s, shop := gatedScenario(t, name, Options{P99: time.Second})
		if added := leadIns(s, shop, ampleSamples, false, 400); len(added) != phases {
			t.Errorf("%s: %d phases were added, want %d", name, len(added), phases)
		}
	}
}

func TestOnlyTheDelayOfABuiltInScenarioIsTakenOffTheTimes(t *testing.T) {
	var server target.Target
	server.Start.Options = map[string][]string{"handler_delay": {"--delay", "{{value}}"}}
	for ref, want := range map[string]time.Duration{"retry-storm": 80 * time.Millisecond, "retry-storm.yaml": 0} {
		s, _ := gatedScenario(t, "retry-storm", Options{P99: time.Second, Ref: ref, Target: server})
		if got := s.Gates[0].Less; got != want {
			t.Errorf("%s: %v, want %v", ref, got, want)
		}
	}
}

func TestALeadInHasTimeForTheDelayOfItsScenario(t *testing.T) {
	var server target.Target
	server.Start.Options = map[string][]string{"handler_delay": {"--delay", "{{value}}"}}
	s, shop := gatedScenario(t, "cleanup-race", Options{P99: time.Millisecond, Ref: "cleanup-race", Target: server})
	shop.Start.Options = server.Start.Options
	ph := leadIns(s, shop, ampleSamples, false, 0)[0]
	asleep := time.Duration(ph.Keys/ph.Clients) * s.Subject.HandlerDelay
	if asleep > time.Minute || ph.Bound.Std() < asleep+time.Minute {
		t.Errorf("the handlers sleep for %v, and the bound is %v", asleep, ph.Bound)
	}
}

type recordedFaults []history.Fault

func (r *recordedFaults) Fault(f history.Fault) { *r = append(*r, f) }

func TestTheClockOfTheFaultsStartsAfterTheLeadIn(t *testing.T) {
	zero := time.Now().Add(-time.Hour)
	phases := []workload.Phase{{Name: "measure", LeadIn: true}, {Name: "traffic"}}
	clock := newFaultClock(&fault.Timeline{}, zero, phases, false)
	clock.enter(t.Context(), zero, "measure", 0)()
	stopped, stop := context.WithCancel(t.Context())
	stop()
	if err := clock.run(stopped, nil); err == nil {
		t.Error("the faults ran during the lead-in")
	}

	clock.enter(t.Context(), zero, "traffic", 0)()
	if err := clock.run(t.Context(), nil); err != nil {
		t.Error(err)
	}
	var recorded recordedFaults
	laterFaults{&recorded, clock.start.Sub(zero)}.Fault(history.Fault{AtNS: 1})
	if recorded[0].AtNS <= int64(time.Hour) {
		t.Errorf("a fault after a lead-in of an hour was recorded at %v", time.Duration(recorded[0].AtNS))
	}
}
