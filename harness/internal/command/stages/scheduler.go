package stages

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/engine/pool"
	"github.com/idemstorm/idemstorm/harness/internal/probe"
)

// mostMisled is how many results of shared testbeds may prove wrong before each stage gets a testbed of its own.
const mostMisled = 2

// state is how far a stage has come.
type state int

const (
	notBegun state = iota
	running
	underWay // a search that is past its first orders
	passed
	notPassed // but the test goes on
	endedTest
)

func (s state) runs() bool  { return s == running || s == underWay }
func (s state) ended() bool { return s >= passed }

// scheduler decides which stage begins next. It has no clock and starts nothing: the runner tells it what has happened.
type scheduler struct {
	plan   []probe.Stage
	states []state // by the index of the plan
	width  int     // how many stages may run at a time
	widens bool    // the user has not set the width
	all    bool    // stages begin after one has ended the test
	apart  bool    // the stages cannot share testbeds

	waits        int    // see waitsPerStart; above 0, the explorer does not wait for the end of the check
	more         int    // see moreAtOnce
	wide         bool   // see widen
	startsSlowly bool   // the service does, so that a search has the processors to itself
	likely       string // names a stage that will probably end the test, so that no later one begins beside it
	misled       int    // results of shared testbeds that a new one did not confirm
}

// next is the stage that begins now, while the result of another one is awaited.
func (s *scheduler) next(awaited int) (next int, found bool) {
	if s.states[awaited].ended() {
		return 0, false
	}
	for n := awaited; n < len(s.plan); n++ {
		if s.mayBegin(awaited, n) && (!found || s.width > 1 && urgency(s.plan[n]) > urgency(s.plan[next])) {
			next, found = n, true
		}
	}
	return next, found
}

func (s *scheduler) mayBegin(awaited, n int) bool {
	stage := s.plan[n]
	mayBeNeedless := n > awaited && !s.all && (s.plan[awaited].Name == s.likely || slices.Contains(s.states, endedTest))
	switch {
	case s.states[n] != notBegun, s.waitsForLeader(n):
		return false
	case stage.LeftOut != "":
		return true
	case stage.Demand == probe.Waits && s.width > 1:
		return !s.pending(probe.Checks, n) && !mayBeNeedless
	case s.working() >= s.width, mayBeNeedless:
		return false
	case s.pending(probe.Checks, n):
		return s.waits > 0 && stage.Demand.Explores()
	case s.waits > 0:
		return true
	case stage.Demand == probe.Crashes && s.pending(probe.Crashes, n) && !(s.wide && stage.Name == probe.Compete): // it can have that testbed afterwards
		return false
	case s.startsSlowly && s.shares() && !stage.Demand.Explores() && s.runs(probe.SendsFew): // that testbed is free before another one would be open
		return false
	case !s.pending(probe.Searches, n):
		return true
	case s.wide:
		return stage.Demand != probe.Searches
	}
	// A search covers less if it shares the processors. Its first orders show most mistakes, which then cost one testbed.
	return stage.Demand == probe.SendsFew && s.shares() && slices.Contains(s.states, underWay) && !s.startsSlowly
}

// urgency says which stage begins if there is room for one. Among equals, the order of the plan decides.
func urgency(s probe.Stage) int {
	switch {
	case s.Demand == probe.Checks, s.Demand.Explores():
		return 3
	case rankIn(firstStages, s) < len(firstStages):
		return 2
	case s.Long:
		return 1
	}
	return 0
}

func (s *scheduler) running() (n int) {
	for _, state := range s.states {
		if state.runs() {
			n++
		}
	}
	return n
}

// working counts the stages that take up the width.
func (s *scheduler) working() int {
	if s.runs(probe.Waits) {
		return s.running() - 1
	}
	return s.running()
}

// runs reports whether a stage with a demand runs.
func (s *scheduler) runs(d probe.Demand) bool {
	for i, stage := range s.plan {
		if stage.Demand == d && s.states[i].runs() {
			return true
		}
	}
	return false
}

// pending reports whether a stage with a demand, before the n-th, has not ended.
func (s *scheduler) pending(d probe.Demand, n int) bool {
	for i, stage := range s.plan[:n] {
		if stage.Demand == d && stage.LeftOut == "" && !s.states[i].ended() {
			return true
		}
	}
	return false
}

// waitsForLeader reports whether the n-th stage follows an earlier one that has not ended.
func (s *scheduler) waitsForLeader(n int) bool {
	i := slices.IndexFunc(s.plan[:n], func(stage probe.Stage) bool { return stage.Name == s.plan[n].Follows })
	return s.plan[n].Joins != nil && i >= 0 && !s.states[i].ended()
}

// haveAllBegun reports whether no stage that is a part of the test is still to begin.
func (s *scheduler) haveAllBegun() bool {
	for i, stage := range s.plan {
		if s.states[i] == notBegun && stage.LeftOut == "" {
			return false
		}
	}
	return true
}

// admit lets the stages join that follow one which has ended.
func (s *scheduler) admit(ended string, known calibration.Calibration) {
	for i := range s.plan {
		if stage := &s.plan[i]; stage.Follows == ended && stage.Joins != nil && !stage.Skipped && stage.Joins(known) {
			stage.LeftOut = ""
		}
	}
}

// explores reports whether a stage of the explorer has not ended.
func (s *scheduler) explores() bool {
	return s.pending(probe.Searches, len(s.plan)) || s.pending(probe.Crashes, len(s.plan))
}

// shares reports whether stages may use each other's testbeds.
func (s *scheduler) shares() bool { return !s.apart && s.misled < mostMisled }

// covers reports whether the stage of a name has passed, or still can.
func (s *scheduler) covers(name string) bool {
	i := slices.IndexFunc(s.plan, func(stage probe.Stage) bool { return stage.Name == name && stage.LeftOut == "" })
	return i >= 0 && (!s.states[i].ended() || s.states[i] == passed)
}

// limits leave room for one more testbed than there are stages, which a serial control may need.
func (s *scheduler) limits() pool.Limits {
	if s.width == 1 {
		return pool.Limits{Most: 1}
	}
	return pool.Limits{Most: s.width + 1, Reserved: s.explores()}
}

// firstSenders is how many stages with traffic will run at a time. It is 0 if the check runs alone: then it can compare
// the files in the working directory.
func (s *scheduler) firstSenders() (n int) {
	for _, stage := range s.plan {
		if stage.LeftOut == "" && (stage.Demand == probe.SendsFew || stage.Demand == probe.SendsLoad) && s.explores() {
			n++
		}
	}
	return min(n, s.width)
}

// overlapWaits lets more stages run for a service that mostly waits.
func (s *scheduler) overlapWaits(waits int) {
	s.waits, s.width = waits, min(usualWidth+waits, mostWaiting)
}

// takeTurns lets one stage run at a time from now on.
func (s *scheduler) takeTurns() { s.waits, s.width = 0, 1 }

// widen lets more stages run, also beside a search, if the explorer would keep the others waiting for long.
func (s *scheduler) widen() {
	if s.width == usualWidth && s.shares() && s.explores() {
		s.width, s.wide = s.width+max(s.more, 1), true
	}
}

// crashFirst lets the crash points take the place of the search, unless one of them has begun.
func (s *scheduler) crashFirst() {
	search := slices.IndexFunc(s.plan, func(stage probe.Stage) bool { return stage.Demand == probe.Searches })
	crash := slices.IndexFunc(s.plan, func(stage probe.Stage) bool { return stage.Name == probe.CrashPoints && stage.LeftOut == "" })
	if search >= 0 && crash > search && s.states[search] == notBegun && s.states[crash] == notBegun {
		s.likely = s.plan[crash].Name
		s.plan[search], s.plan[crash] = s.plan[crash], s.plan[search]
	}
}
