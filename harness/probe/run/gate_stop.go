package run

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/engine/loadgen"
	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
)

// gateStop ends the traffic and the faults of a run once one of its gates can no longer pass. Attempts in flight end as
// usual, and open keys are settled, so all that was sent is judged. A nil gateStop stops nothing.
type gateStop struct {
	watch  *invariant.GateWatch
	held   map[string]bool // the phases from the first hold on
	stop   func()
	broken atomic.Pointer[string]
}

// newGateStop is nil unless the scenario asks for it. Workers and shares see only a part of the answers.
func (r *run) newGateStop(stop func()) *gateStop {
	if !r.Scenario.StopAtGate || r.Send != nil || r.Share != nil {
		return nil
	}
	var attempts int64
	traffic := r.plan.Traffic()
	for o := range r.plan.Operations() {
		attempts += int64(traffic.Retry(o.Retry).Attempts)
		if o.Twin {
			attempts++
		}
	}
	g := &gateStop{watch: invariant.WatchGates(gatesOf(r.Scenario), attempts), held: map[string]bool{}, stop: stop}
	holds := func(ph workload.Phase) bool { return ph.Shape == "held" || ph.Shape == "stalled" }
	for i, ph := range traffic.Phases {
		g.held[ph.Name] = slices.ContainsFunc(traffic.Phases[:i+1], holds)
	}
	return g
}

// watching returns a configuration that starts operations until sending ends, which stop must do.
func (g *gateStop) watching(sending context.Context, c loadgen.Config) loadgen.Config {
	if g == nil {
		return c
	}
	return loadgen.Observing(loadgen.SendingWhile(sending, c), func(op *history.Operation, a *history.Attempt, read contract.Reading) {
		if name := g.watch.Add(op, a, read, g.held[op.Phase]); name != "" {
			g.stopAt(name)
		}
	})
}

func (g *gateStop) stopAt(gate string) {
	if g.broken.CompareAndSwap(nil, &gate) {
		g.stop()
	}
}

// recording returns a recorder that tells the watch of each fault too.
func (g *gateStop) recording(next fault.Recorder) fault.Recorder {
	if g == nil {
		return next
	}
	return watchedFaults{next, g.watch}
}

const stoppedAtGate = "the run was stopped as soon as the gate "

// leaveGatesOpen keeps the gates of a run that stopped early from passing: its heaviest load may have been still to come.
func leaveGatesOpen(run *verdict.Run) {
	stopped := slices.ContainsFunc(run.Doubts, func(why string) bool { return strings.HasPrefix(why, stoppedAtGate) })
	for i, g := range run.Verdict.Gates {
		if g.Status == result.Held && (stopped || run.Verdict.Interrupted) {
			run.Verdict.Gates[i].Status, run.Verdict.Gates[i].Why = result.Inconclusive, "it was kept so far, but the run stopped early"
		}
	}
}

// doubts keeps a run that was stopped from passing, whatever its gates say in the end.
func (g *gateStop) doubts() []string {
	if g == nil || g.broken.Load() == nil {
		return nil
	}
	return []string{stoppedAtGate + *g.broken.Load() + " could no longer pass"}
}

// withoutCancellation keeps the errors of the faults that stopping them does not explain, such as a failed healing.
func withoutCancellation(err error) error {
	var kept []error
	if joined, is := err.(interface{ Unwrap() []error }); is {
		for _, part := range joined.Unwrap() {
			kept = append(kept, withoutCancellation(part))
		}
	} else if !errors.Is(err, context.Canceled) {
		return err
	}
	return errors.Join(kept...)
}

type watchedFaults struct {
	next  fault.Recorder
	watch *invariant.GateWatch
}

// Fault implements fault.Recorder.
func (w watchedFaults) Fault(f history.Fault) {
	w.watch.Fault(f)
	w.next.Fault(f)
}
