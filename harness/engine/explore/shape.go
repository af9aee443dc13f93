package explore

import (
	"slices"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store/step/durable"
)

const (
	// manySteps is the length from which the order of the search decides what it finds in its time.
	manySteps = 60
	// gatherFor is how long a step waits for those that its request sends at the same time.
	gatherFor = 15 * time.Millisecond
)

// shape is how many steps one request takes, which of them it sends at the same time, and how long it pauses.
type shape struct {
	mu        sync.Mutex
	measuring bool
	steps     int
	times     map[string]int  // by form
	underWay  []string        // forms
	parallel  map[string]bool // forms
	last      time.Time       // when the request or its latest step began
	pause     time.Duration   // the longest time before a step
	answer    time.Duration   // the time before the answer
}

// measure watches one request, whose steps the caller delays.
func (s *shape) measure(send func()) {
	s.mu.Lock()
	s.measuring, s.steps, s.times, s.parallel = true, 0, map[string]int{}, map[string]bool{}
	s.last = time.Now()
	s.mu.Unlock()
	send()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.measuring, s.answer = false, time.Since(s.last)
}

// enter counts a step, which is under way until leave is called.
func (s *shape) enter(form string) (leave func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.measuring {
		return func() {}
	}
	s.pause, s.last = max(s.pause, time.Since(s.last)), time.Now()
	if s.times[form]++; durable.Controls(form) { // a background job may have sent it
		return func() {}
	}
	s.steps++
	for _, other := range s.underWay {
		s.parallel[form], s.parallel[other] = true, true
	}
	s.underWay = append(s.underWay, form)
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		at := slices.Index(s.underWay, form)
		s.underWay = slices.Delete(s.underWay, at, at+1)
	}
}

// timesOf is how often a request that runs alone sends a step, with any values.
func (s *shape) timesOf(step schedule.Step) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.times[textOf(step)]
}

func (s *shape) isParallel(step schedule.Step) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.parallel) > 0 && s.parallel[textOf(step)]
}

// Long reports whether FindLateSteps saw a request with many steps, or with several at a time. The steps of such
// requests are found again by their names, not by their positions.
func (s *Stage) Long() bool {
	s.shape.mu.Lock()
	defer s.shape.mu.Unlock()
	return s.shape.steps >= manySteps || len(s.shape.parallel) > 0
}

// quiet is how long an actor may do nothing before the others go on without it. That is well above the pauses of a
// request that runs alone. A consumer may acknowledge on a timer; see ackPeriod.
func (s *Stage) quiet() time.Duration {
	s.shape.mu.Lock()
	defer s.shape.mu.Unlock()
	pause := s.shape.pause
	if !s.opts.Consumer {
		pause = max(pause, s.shape.answer)
	}
	return max(s.opts.Quiet, (2*pause).Round(100*time.Millisecond)) + s.jobs.asleep()
}

// Stepless reports whether the request that FindLateSteps saw took no step.
func (s *Stage) Stepless() bool {
	s.shape.mu.Lock()
	defer s.shape.mu.Unlock()
	return s.shape.steps == 0
}

// hasEmbedded reports whether the service writes to a store inside itself, so that an answer may come without a step.
func (s *Stage) hasEmbedded() bool { return len(s.stores.Unordered()) > 0 }

// ordinaryRepeats is how often a long request may send a step without waiting for anybody: an ORM loads the same row
// many times. It is the number in a request that ran alone, or more for what no request changes.
func (s *Stage) ordinaryRepeats(step schedule.Step) int {
	if !s.Long() {
		return 0
	}
	s.shape.mu.Lock()
	defer s.shape.mu.Unlock()
	if step.Footprint.Local() {
		return max(manySteps, s.shape.steps)
	}
	return s.shape.times[textOf(step)]
}

func (s stageSystem) long() bool { return s.stage.Long() }

func isLong(system System) bool {
	s, ok := system.(interface{ long() bool })
	return ok && s.long()
}

// gathers reports whether more steps may be on their way, and their order matters. The caller holds mu.
func (r *scheduleRun) gathers() bool {
	held := r.actors[r.turn].held
	return !slices.ContainsFunc(held, func(h *heldStep) bool { return h.step.Footprint.Local() }) &&
		slices.ContainsFunc(held, func(h *heldStep) bool { return r.stage.shape.isParallel(h.step) })
}

// leavesOrderOpen reports whether a step that was just held has a parallel one, and the search does not cover their
// orders. The caller holds mu.
func (r *scheduleRun) leavesOrderOpen(h *heldStep) bool {
	a := r.actors[h.step.Actor]
	reads := func(s schedule.Step) bool {
		return schedule.Independent(s.Footprint, s.Footprint) && !s.Writes && !commits(s)
	}
	return slices.ContainsFunc(slices.Concat(a.held, a.sent), func(other *heldStep) bool {
		unnoticed := h.step.Footprint.Local() || other.step.Footprint.Local()
		// The search orders each of the two against other requests. Of two writes, a crash could leave either one.
		apart := (reads(h.step) || reads(other.step)) && schedule.Independent(h.step.Footprint, other.step.Footprint)
		harmless := unnoticed || reads(h.step) && reads(other.step) || apart
		// Clients of brokers send without waiting for an answer.
		unawaited := h.step.Role != "" && h.step.Footprint.Local() || other.step.Role != "" && other.step.Footprint.Local()
		return other != h && !unawaited && !(harmless && r.stage.Long())
	})
}

// straggler waits for a step that should be held, and may still be on its way beside a parallel one.
type straggler struct {
	moment int
	since  time.Time
}

// awaited reports whether to look once more at the n-th moment.
func (s *straggler) awaited(n int) bool {
	if s.since.IsZero() || s.moment != n {
		*s = straggler{n, time.Now()}
	}
	return time.Since(s.since) < 20*gatherFor
}
