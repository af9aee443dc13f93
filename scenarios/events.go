package scenarios

import (
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/workload"
)

// lead is the time that faults get to begin before a phase that has no start of its own.
const lead = 20 * time.Millisecond

// FollowsEvents reports whether OnEvents applies. Time is the subject of a scenario without faults, and of one that
// begins with a fixed rate.
func (s Scenario) FollowsEvents() bool {
	return len(s.Faults) > 0 && len(s.Workload.Phases) > 0 && s.Workload.Phases[0].Loop != workload.Open
}

// OnEvents returns the scenario for a timeline that follows events; see fault.Timeline.FollowEvents. Each fault names
// its phase. An open loop loses the requests that only gave earlier faults the time to heal: it begins as long before
// its first fault as that lasts.
func (s Scenario) OnEvents() Scenario {
	if !s.FollowsEvents() {
		return s
	}
	s.Workload.Phases, s.Faults = slices.Clone(s.Workload.Phases), slices.Clone(s.Faults)
	phases := s.Workload.Phases
	phases[0].At = max(phases[0].At, workload.Duration(lead))
	for i, f := range s.Faults {
		if f.Phase == "" {
			s.Faults[i].Phase = s.phaseAt(f.At)
		}
	}
	for i := range phases {
		if ph := &phases[i]; ph.Loop == workload.Open {
			spare := workload.Duration(s.spareTime(*ph))
			ph.At, ph.For = ph.At+spare, ph.For-spare
		}
	}
	return s
}

// phaseAt names the phase that has begun last at a planned time, or else the first one.
func (s Scenario) phaseAt(at time.Duration) string {
	name := s.Workload.Phases[0].Name
	for _, ph := range s.Workload.Phases {
		if ph.At > 0 && ph.At.Std() <= at {
			name = ph.Name
		}
	}
	return name
}

// spareTime is how much later an open loop can begin.
func (s Scenario) spareTime(ph workload.Phase) time.Duration {
	var spare []time.Duration
	for _, f := range s.Faults {
		if f.Phase == ph.Name {
			spare = append(spare, f.At-f.For-ph.At.Std())
		}
	}
	if len(spare) == 0 {
		return 0
	}
	return max(0, slices.Min(spare))
}
