package scenarios

import (
	"maps"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/target"
)

// This file spreads the load of a scenario over the routes of a service.

// NamesNoRoutes reports whether the scenario leaves it to the target where its requests go.
func (s Scenario) NamesNoRoutes(t target.Target) bool {
	return !slices.ContainsFunc(s.Workload.Phases, func(ph workload.Phase) bool {
		isGeneral := s.builtIn && (len(ph.Mix) == 0 || ph.Mix[contract.ServiceRoute] > 0 || len(t.AllEndpoints()) == 1)
		return !isGeneral && !s.isMixOfOtherServer(ph.Mix, t)
	})
}

// Routes lists the names in the mixes.
func (s Scenario) Routes() []string {
	all := map[string]int{}
	for _, ph := range s.Workload.Phases {
		maps.Copy(all, ph.Mix)
	}
	return slices.Sorted(maps.Keys(all))
}

// keysOfRoute is how many keys a phase has at least for each route, on average.
const keysOfRoute = 6

// Over sends each phase to all protected endpoints of a target. Its reads join the steady traffic.
func (s Scenario) Over(t target.Target) Scenario {
	if len(t.Endpoints) == 0 || t.Deliveries() != nil || !HasLoad(t) {
		return s
	}
	weight := min(2, len(t.Endpoints)) // of a write, beside 1 for a read
	s.builtIn, s.Workload.Phases = false, slices.Clone(s.Workload.Phases)
	for i := range s.Workload.Phases {
		ph := &s.Workload.Phases[i]
		ph.Mix = map[string]int{}
		for _, e := range t.AllEndpoints() {
			if needsLoad(t, e) {
				ph.Mix[e.Name()] = weight
			} else if e.IsRead() && ph.Shape == "traffic" {
				ph.Mix[e.Name()] = 1
			}
		}
		switch {
		case len(ph.Mix) == 1:
		case s.sweeps(ph.Name): // each route is swept by itself
			ph.Shape, ph.Keys, ph.Clients = workload.Turns, ph.Keys*len(ph.Mix), ph.Clients*len(ph.Mix)
		case ph.Keys > 0 && ph.Shape != "situations" && ph.Shape != "again":
			ph.Keys = max(ph.Keys, keysOfRoute*len(ph.Mix))
		}
	}
	return s
}

// HasLoad reports whether Over has a route to send to.
func HasLoad(t target.Target) bool {
	return slices.ContainsFunc(t.AllEndpoints(), func(e target.Endpoint) bool { return needsLoad(t, e) })
}

func needsLoad(t target.Target, e target.Endpoint) bool {
	if !e.IsProtected() || slices.Contains(t.Untested, e.Name()) {
		return false
	}
	mayRepeat := t.Key.In == target.KeyInNone && !t.Webhook.Active() && !t.IsFirstRoute(e.Name()) && !slices.Contains(t.MustNotRepeat, e.Name())
	return !mayRepeat || t.Record != "" // a recorded load has no route that may repeat
}

// Without takes a route out of all mixes that have another one.
func (s Scenario) Without(route string) Scenario {
	s.Workload.Phases = slices.Clone(s.Workload.Phases)
	for i, ph := range s.Workload.Phases {
		if len(ph.Mix) > 1 {
			s.Workload.Phases[i].Mix = maps.Clone(ph.Mix)
			delete(s.Workload.Phases[i].Mix, route)
		}
	}
	return s
}

// Steady names the scenario whose limit on latency holds for each route, at a rate.
const Steady = "steady"

// LongEnough lets the traffic of Steady last until each protected route has the samples for a p99. rate 0 is its own.
func (s Scenario) LongEnough(rate float64) Scenario {
	const spare = 1.3 // routes are drawn at random
	s.Workload = s.Workload.WithLoad(0, rate)
	ph, all, most := s.Workload.Phases[0], 0, 1
	for _, weight := range ph.Mix {
		all, most = all+weight, max(most, weight)
	}
	seconds := spare * float64(stats.SamplesNeeded(0.99)) * float64(all) / float64(most) / ph.Rate
	s.Workload = s.Workload.WithLoad(max(ph.For.Std(), time.Duration(min(seconds, 3600)+1)*time.Second), 0)
	return s
}
