//go:build live

package live

import (
	"slices"
	"testing"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/exploration"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/crashes"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
)

// ownQueue explores a service that queues its own work. Its target file has neither evidence nor effects_within.
func ownQueue(t *testing.T, mistake string) *exploration.Exploration {
	t.Helper()
	service := targetOf(t, "testdata/ownqueue/ownqueue.yaml", "./ownqueue", built(t, "ownqueue"), "MISTAKE: none", "MISTAKE: "+mistake)
	return open(t, rig.Options{Target: service})
}

func TestAMessageMeetsItsRedelivery(t *testing.T) {
	t.Parallel()
	got, err := ownQueue(t, "check-then-act").Explore(t.Context(), explore.Options{Preemptions: 1, Symmetry: true, Reduce: true})
	if err != nil || got.Schedule == nil || !got.Schedule.Outcome.Breaks("at-most-once") {
		t.Fatalf("%v: %s %q", err, got.Sentence(), got.Open)
	}
	if !slices.ContainsFunc(got.Schedule.Steps, func(s schedule.Taken) bool { return s.Step.SQL == "DELIVER from transfers (redelivered)" }) {
		t.Errorf("the schedule shows no redelivery: %+v", shape(got.Schedule))
	}
}

func TestWorkThatFailsAfterItsAcknowledgementIsLost(t *testing.T) {
	t.Parallel()
	for mistake, exit := range map[string]int{"none": verdict.ExitHeld, "ack-first": verdict.ExitViolated} {
		t.Run(mistake, func(t *testing.T) {
			t.Parallel()
			options := crashes.Options{Faults: []string{"cut-before", "kill-server"}, First: true}
			got, err := ownQueue(t, mistake).Crash(t.Context(), options)
			if err != nil || got.Exit() != exit {
				t.Fatalf("%v: exit code %d, want %d: %q %+v %+v", err, got.Exit(), exit, got.Open, got.Points, got.Afterwards)
			}
			if exit == verdict.ExitHeld && !slices.ContainsFunc(got.Points, func(p schedule.CrashPoint) bool { return p.SQL == "ACK to transfers" }) {
				t.Errorf("no fault struck the acknowledgement: %+v", got.Points)
			}
			if exit == verdict.ExitViolated && !got.Points[len(got.Points)-1].Outcome.Breaks("acked-durable") {
				t.Errorf("the work is not called lost: %+v %+v", got.Points, got.Afterwards)
			}
		})
	}
}
