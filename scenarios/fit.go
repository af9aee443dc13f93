package scenarios

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
)

const (
	writtenFor   = 100 * time.Millisecond // the longest request for which the times of the scenarios are enough
	phaseWork    = 6 * time.Second        // of one process for the keys of a phase, with their setup
	leastKeys    = 8
	longestQueue = time.Second // of the requests that are under way at one time
	leastAtOnce  = 4
	spareKeys    = 6 // of a sweep, beside one for each effect: one must succeed, and some may meet another failure
	slowStart    = 2 * time.Second
)

// Fitted returns the scenario for a service with a pace. It has fewer keys, fewer requests at a time and more patience,
// so that the load of the harness does not decide the verdict. The result is not fitted again.
func (s Scenario) Fitted(p Pace) Scenario {
	if s.Fit = false; p == (Pace{}) {
		return s
	}
	s.Workload.Phases, s.Faults = slices.Clone(s.Workload.Phases), slices.Clone(s.Faults)
	s.stretchTraffic(p)
	s.Workload.Retries = maps.Clone(s.Workload.Retries)
	for name, r := range s.Workload.Retries { // a client must not use up its attempts while the first one is in progress
		r.Base, r.Cap = workload.Duration(p.stretched(r.Base.Std())), workload.Duration(p.stretched(r.Cap.Std()))
		s.Workload.Retries[name] = r
	}
	for i := range s.Workload.Phases {
		ph := &s.Workload.Phases[i]
		p.fitTimes(ph)
		switch {
		case s.sweeps(ph.Name):
			if p.Effects > 0 {
				ph.Keys = (p.Effects + spareKeys) * max(1, len(ph.Mix))
				ph.Clients = ph.Keys
			}
		case ph.RampTo != 0: // its rates are what it asks about
		case ph.Loop == workload.Open:
			if most := float64(time.Second) / float64(p.Request); most < ph.Rate {
				ph.Rate, ph.Arrivals = most, workload.Constant // few random arrivals could miss a short fault
			}
		default:
			p.fitClosedLoop(ph)
		}
	}
	return s
}

// stretched is a time of a scenario for requests of this pace.
func (p Pace) stretched(d time.Duration) time.Duration {
	return time.Duration(float64(d) * max(1, float64(p.Request)/float64(writtenFor))).Round(time.Millisecond)
}

func (p Pace) fitTimes(ph *workload.Phase) {
	ph.Deadline = workload.Duration(min(p.stretched(ph.Deadline.Std()), time.Hour))
	ph.Bound = workload.Duration(min(2*p.stretched(ph.Bound.Std()), 48*time.Hour))
	if ph.GiveUp > 0 { // clients hang up at any point of a request
		ph.GiveUp = max(ph.GiveUp, workload.Duration(p.Request))
	}
	if ph.Hold > 0 { // duplicates get their answers meanwhile
		ph.Hold = max(ph.Hold, workload.Duration(3*p.Request))
	}
}

func (p Pace) fitClosedLoop(ph *workload.Phase) {
	atOnce := max(leastAtOnce, int(longestQueue/p.Request))
	ph.Duplicates = min(ph.Duplicates, atOnce)
	ph.Clients = min(ph.Clients, atOnce/max(1, ph.Duplicates))
	keys := max(leastKeys, keysOfRoute*len(ph.Mix), int(phaseWork/(p.Request+p.Setup)))
	switch {
	case ph.Shape == "situations": // its keys are those of each situation
		keys = max(1, keys/leastKeys/2)
	case ph.Shape == "storm" && keys < ph.Keys: // its few hot keys may get no replay
		ph.Duplicates = max(ph.Duplicates, 2)
	}
	ph.Keys = min(ph.Keys, keys)
}

// stretchTraffic slows the clock of the scenario down from the start of its open loop on, so that each fault still
// meets requests at the lower rate. Faults within that phase follow it if it starts late.
func (s *Scenario) stretchTraffic(p Pace) {
	i := slices.IndexFunc(s.Workload.Phases, func(ph workload.Phase) bool { return ph.Loop == workload.Open })
	if i < 0 {
		return
	}
	traffic := s.Workload.Phases[i]
	from := traffic.At.Std()
	later := func(at time.Duration) time.Duration { return min(at, from) + p.stretched(max(0, at-from)) }
	for i := range s.Faults {
		f := &s.Faults[i]
		if from > 0 && f.At > from {
			f.Phase = cmp.Or(f.Phase, traffic.Name)
		}
		f.At, f.For = later(f.At), later(f.At+f.For)-later(f.At)
		if strings.HasPrefix(f.Kind, "provider-") { // it stays longer than the patience of the clients
			f.Delay = p.stretched(f.Delay)
		}
	}
	for i := range s.Workload.Phases {
		ph := &s.Workload.Phases[i]
		ph.At, ph.For = workload.Duration(later(ph.At.Std())), workload.Duration(p.stretched(ph.For.Std()))
	}
}

// AfterRestarts returns the scenario for a service that needs a time to start: what begins after a kill begins so much
// later. The requests stay the same.
func (s Scenario) AfterRestarts(start time.Duration) Scenario {
	i := slices.IndexFunc(s.Faults, func(f fault.Spec) bool { return f.Kind == "replica-kill" })
	if i < 0 || start < slowStart {
		return s
	}
	killed, delay := s.Faults[i].At, start.Round(100*time.Millisecond)
	s.Workload.Phases, s.Faults = slices.Clone(s.Workload.Phases), slices.Clone(s.Faults)
	for i, f := range s.Faults {
		if f.At > killed {
			s.Faults[i].At += delay
		}
	}
	for i, ph := range s.Workload.Phases {
		if ph.At.Std() > killed {
			s.Workload.Phases[i].At += workload.Duration(delay)
		}
	}
	return s
}

// sweeps says whether a fault strikes each request of a phase after another durable effect.
func (s Scenario) sweeps(phase string) bool {
	return slices.ContainsFunc(s.Faults, func(f fault.Spec) bool { return f.Sweeps() && f.Phase == phase })
}

// WithoutCrashPoints returns the scenario without the faults that the crash points cause too: a kill and a lost answer
// after each durable effect. Its summary names those last.
func (s Scenario) WithoutCrashPoints() Scenario {
	kept := s.WithoutSweeps(func(f fault.Spec) bool {
		return f.Kind == "replica-kill-after-effects" || f.Kind == "path-cut-after-effects"
	})
	if i := strings.LastIndex(s.Summary, ". "); i >= 0 && len(kept.Faults) < len(s.Faults) {
		kept.Summary = s.Summary[:i+1]
	}
	return kept
}

// WithoutSweeps returns the scenario without some of the faults that strike after each effect, and without their phases.
func (s Scenario) WithoutSweeps(dropped func(fault.Spec) bool) Scenario {
	kept := s
	kept.Faults = slices.DeleteFunc(slices.Clone(s.Faults), func(f fault.Spec) bool { return f.Sweeps() && dropped(f) })
	kept.Workload.Phases = slices.DeleteFunc(slices.Clone(s.Workload.Phases), func(ph workload.Phase) bool {
		return s.sweeps(ph.Name) && !kept.sweeps(ph.Name)
	})
	return kept
}
