package run

import (
	"context"
	"slices"
	"strconv"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/scenarios"
)

// addGates puts the limits of the options into the scenario, so that the saved run is judged by them again.
func (o Options) addGates(s *scenarios.Scenario) {
	gate := invariant.Gate{Group: invariant.Undisturbed, Kind: stats.Service, Quantile: 0.99, Limit: o.P99}
	// A built-in scenario slows the handler down, so that retries meet their first request. In a user's file, the delay
	// stands for the service's own work.
	if o.Ref == s.Name {
		gate.Less = handlerDelay(*s, &o.Target)
	}
	switch {
	case o.P99 != 0 && o.GateRoutes:
		for _, name := range s.For(o.Target).Routes() {
			if e, _ := o.Target.Endpoint(name); !e.IsRead() {
				s.Gates = append(slices.Clip(s.Gates), invariant.Gate{Group: e.Name(), Kind: stats.Response, Quantile: 0.99, Limit: o.P99})
			}
		}
	case o.P99 != 0:
		others := slices.DeleteFunc(slices.Clone(s.Gates), func(g invariant.Gate) bool {
			return g.Group == gate.Group && g.Kind == gate.Kind && g.Quantile == gate.Quantile
		})
		s.Gates = append(others, gate)
	}
	if o.MaxErrors != nil {
		s.MaxErrors = o.MaxErrors
	}
}

// gatesOf returns the limits that a scenario is judged by.
func gatesOf(s scenarios.Scenario) invariant.Gates {
	gates := invariant.Gates{Latency: s.Gates, MaxErrors: s.MaxErrors, Recovery: s.Settle.Within, Delay: s.Subject.HandlerDelay}
	for _, ph := range s.Workload.Phases {
		if ph.RampTo != 0 {
			gates.Ramps = append(gates.Ramps, invariant.Ramp{Phase: ph.Name, From: ph.Rate, To: ph.RampTo, For: ph.For.Std()})
		}
	}
	return gates
}

// gateFlags are the flags that add the same limits again.
func (o Options) gateFlags() (flags []string) {
	if o.P99 != 0 {
		flags = append(flags, "--p99", o.P99.String())
	}
	if o.MaxErrors != nil {
		flags = append(flags, "--max-errors", strconv.FormatFloat(100**o.MaxErrors, 'g', 10, 64)+"%")
	}
	if o.Scenario.StopAtGate {
		flags = append(flags, "--stop-at-gate")
	}
	return flags
}

// planForGates puts the lead-in phases that the gates need before the workload, and saves the scenario. Faults that
// follow events need the first phase for themselves.
func (r *run) planForGates(context.Context) error {
	if r.onEvents || len(leadIns(r.Scenario, &r.Target, r.spare(), r.Spread, 0)) == 0 {
		return nil // without counting the operations of a plan that may be long
	}
	repeats, err := workload.Repeats(r.input)
	if err != nil {
		return err
	}
	phases := leadIns(r.Scenario, &r.Target, r.spare(), r.Spread, repeats)
	r.Scenario.Workload.Phases = slices.Concat(phases, r.Scenario.Workload.Phases)
	r.input.Spec = r.Scenario.Workload
	return r.saveScenario()
}
