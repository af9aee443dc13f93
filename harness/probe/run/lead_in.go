package run

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/scenarios"
)

const (
	leadInClients     = 4
	mostLeadInClients = 48
	mostLeadInKeys    = 1_000_000

	// A gate gets a multiple of the fewest samples that give an interval. With the fewest, the interval ends at the slowest
	// request, so one outlier leaves the gate open.
	leastSamples, ampleSamples = 1.1, 2.0
)

// spare chooses between those multiples. A slow service gets the smaller one, which saves minutes. So does a scenario
// that follows another one, or a failure.
func (r *run) spare() float64 {
	if r.pace != (scenarios.Pace{}) || r.follows != nil || r.HasFailed {
		return leastSamples
	}
	return ampleSamples
}

// leadIns returns the phases that give each gate of a scenario enough samples. They send ordinary requests before the first
// fault. No phase can ask for answers such as "in flight", so their gates get none. repeats is workload.Repeats.
func leadIns(s scenarios.Scenario, t *target.Target, spare float64, spread bool, repeats int) (phases []workload.Phase) {
	for _, g := range slices.Concat(s.Gates, errorGateAsQuantile(s.MaxErrors)) {
		route, answer := invariant.SplitGroup(g.Group)
		endpoint, found := t.Endpoint(cmp.Or(route, contract.ServiceRoute))
		succeeds := answer == contract.AnswerFresh || answer == contract.AnswerDone || answer == contract.AnswerReplay
		ordinary := succeeds || g.Group == stats.All || g.Group == invariant.Undisturbed
		if !found || !ordinary || endpoint.UsesPosition() {
			continue
		}
		needed := float64(stats.SamplesNeeded(g.Quantile))
		expected := expectedSamples(s, t, g.Group)
		if !succeeds && route == "" && !disturbs(s) { // each answer is a sample
			expected += float64(repeats)
		}
		if expected >= leastSamples*needed {
			continue
		}
		keys := int(min(math.Ceil(spare*needed-expected), mostLeadInKeys))
		added := []workload.Phase{leadIn(unusedName(s, "measure"), endpoint.Name(), keys, g.Limit+g.Less, handlerDelay(s, t))}
		if spread && route == "" {
			added[0].Mix = s.Workload.Phases[0].Mix
		}
		if answer == contract.AnswerReplay {
			again := added[0]
			again.Name, again.Shape, again.Of = unusedName(s, "measure-again"), "again", again.Name
			added = append(added, again)
		}
		phases = append(phases, added...)
		s.Workload.Phases = slices.Concat(added, s.Workload.Phases) // the next gate counts them
	}
	return phases
}

// errorGateAsQuantile is the latency gate that needs as many samples as a limit on errors: p99 for 1 %. Limits above
// that, and a limit of 0, get the samples of p99 too.
func errorGateAsQuantile(limit *float64) []invariant.Gate {
	if limit == nil {
		return nil
	}
	share := min(cmp.Or(*limit, 1), 0.01)
	return []invariant.Gate{{Group: invariant.Undisturbed, Quantile: 1 - max(share, 1.0/mostLeadInKeys), Limit: time.Second}}
}

// handlerDelay is how long the scenario makes the service sleep in each execution; 0 if the service has no such option.
func handlerDelay(s scenarios.Scenario, t *target.Target) time.Duration {
	if t.Start.Options["handler_delay"] == nil {
		return 0
	}
	return s.Subject.HandlerDelay
}

// leadIn is a phase whose deadline and bound are long enough for a service that meets the limit. A handler that sleeps
// gets more clients: four would need six minutes for p99 at a delay of 2 s.
func leadIn(name, route string, keys int, limit, delay time.Duration) workload.Phase {
	clients := min(leadInClients+int(delay/(20*time.Millisecond)), mostLeadInClients)
	limit = min(limit, time.Hour/2)
	allRequests := time.Duration(keys/clients+1) * limit
	return workload.Phase{
		Name:     name,
		Shape:    "traffic",
		LeadIn:   true,
		Clients:  clients,
		Keys:     keys,
		Mix:      map[string]int{route: 1},
		Deadline: workload.Duration(max(2*limit, 10*time.Second)),
		Bound:    workload.Duration(min(time.Minute+allRequests, 48*time.Hour)),
	}
}

// unusedName numbers a name if a phase has it already.
func unusedName(s scenarios.Scenario, base string) string {
	name := base
	for n := 2; slices.ContainsFunc(s.Workload.Phases, func(ph workload.Phase) bool { return ph.Name == name }); n++ {
		name = fmt.Sprintf("%s-%d", base, n)
	}
	return name
}

// expectedSamples is a low estimate of the samples that a correct service gives to a group: one for each key whose client
// waits for its answer. Only a phase that repeats keys is sure to get replays.
func expectedSamples(s scenarios.Scenario, t *target.Target, group string) (samples float64) {
	route, answer := invariant.SplitGroup(group)
	for _, ph := range s.Workload.Phases {
		if (ph.Shape == "again") != (answer == contract.AnswerReplay) {
			continue
		}
		keys := float64(ph.Keys)
		if ph.Loop == workload.Open {
			keys = workload.Arrived(ph) * (1 - ph.Hot)
		}
		keys *= (1 - ph.Impatient) * (1 - ph.Refused) * shareOfMix(ph.Mix, t, route)
		switch {
		case ph.LeadIn, !disturbs(s):
			samples += keys
		case group != invariant.Undisturbed:
			samples += keys / 2 // the faults let some requests fail
		}
	}
	return samples
}

func disturbs(s scenarios.Scenario) bool { return len(s.Faults) > 0 || s.NeedsHold() }

// shareOfMix is the share of a phase's requests that go to a route; 1 for the route "", which stands for all.
func shareOfMix(mix map[string]int, t *target.Target, route string) float64 {
	if route == "" {
		return 1
	}
	if len(mix) == 0 {
		mix = map[string]int{contract.ServiceRoute: 1}
	}
	var own, total int
	for name, weight := range mix {
		total += weight
		if e, found := t.Endpoint(name); found && e.Name() == route {
			own += weight
		}
	}
	return float64(own) / float64(max(total, 1))
}
