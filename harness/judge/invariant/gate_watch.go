package invariant

import (
	"sync"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// GateWatch follows the gates while the traffic runs. It calls a gate broken only when it could not pass even if all
// remaining attempts were quick successes, so stopping then never fails a run that would have passed. It is safe for
// concurrent use.
type GateWatch struct {
	gates    Gates
	attempts int64 // the most that the whole run can make

	mu        sync.Mutex
	faults    faultTimeline
	disturbed disturbances
	latency   []watchedGate
	errors    errorTally
}

type watchedGate struct {
	rule           latencyRule
	above, failsAt int64
}

// WatchGates begins to follow a run that makes at most so many attempts.
func WatchGates(gates Gates, attempts int64) *GateWatch {
	w := &GateWatch{gates: gates, attempts: attempts, errors: errorTally{delay: gates.Delay}}
	for _, g := range gates.Latency {
		w.latency = append(w.latency, watchedGate{rule: newLatencyRule(g), failsAt: stats.FewestAbove(g.Quantile, attempts)})
	}
	return w
}

// Fault takes in an event of a fault.
func (w *GateWatch) Fault(f history.Fault) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.faults.add(&f)
	w.disturbed = w.faults.disturbances(w.gates.Recovery)
}

// Add takes in an attempt that has ended. mayBeHeld says that a hold may have disturbed it. Add returns the name of a
// broken gate, or "".
func (w *GateWatch) Add(op *history.Operation, a *history.Attempt, read contract.Reading, mayBeHeld bool) (broken string) {
	if a.Settle {
		return ""
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	s := newGateSample(plannedOf(op), a, read, w.disturbed)
	s.disturbed = s.disturbed || mayBeHeld
	for i := range w.latency {
		g := &w.latency[i]
		if s, counts := g.rule.sample(s); counts == asSample && s.took(g.rule.gate.Kind) > g.rule.gate.Limit {
			g.above++
		}
		if g.above >= g.failsAt {
			return g.rule.name()
		}
	}
	w.errors.add(s)
	if limit := w.gates.MaxErrors; limit != nil && exceeds(w.errors.all.errors, w.attempts, *limit) {
		return errorGateName
	}
	return ""
}
