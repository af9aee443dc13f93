package explore

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// patience is how long a request may wait for others while these are held. Most services give up earlier.
const patience = 15 * time.Second

// longestPolling is the patience of AwaitingPolls. Most clients and proxies have hung up by then.
const longestPolling = 70 * time.Second

// AwaitingPolls returns options whose search must see each request give up that polls for another one, and sets
// outwaited if it has not. A time limit of the store is no such case: it ends in an error, which crash points cause.
// Neither is a transaction that the store aborts in place of letting it wait for a lock.
func AwaitingPolls(o Options, outwaited *atomic.Bool) Options {
	o.outwaited = outwaited
	return o
}

// waiting is a place in a schedule where a request waited that may give up: it asks the same again and again, or its statement has a time limit.
type waiting struct {
	before []schedule.Taken
	actor  int
}

// noteWaiting keeps the places of a schedule where requests waited, by the number of steps that the others still took.
func (s *search) noteWaiting(t Trace) {
	for _, w := range t.waits {
		left := 0
		for _, taken := range t.Steps[len(w.before):] {
			if taken.Step.Actor != w.actor && taken.Step.Kind != schedule.Expire {
				left++
			}
		}
		if _, known := s.waits[left]; !known && left > 0 {
			s.waits[left] = w
		}
	}
}

func (s *search) triesTimeouts() bool {
	return len(s.waits) > 0 && s.stillLooks() && !s.share && !s.opts.Hurried
}

// reserved is the part of a time that the schedules beyond the bound for a verdict leave to exploreTimeout.
func (s *search) reserved(of time.Duration) time.Duration {
	if s.opts.budget > 0 || s.opts.Preemptions != Rising || s.strategy.bound() <= enough || !s.triesTimeouts() {
		return 0
	}
	return min(patience-overtime, of/2)
}

// places lists where requests waited, the latest first. Between two durable effects of the others, a request that gives up
// finds the same state. So a verdict needs only the last such place, at which the others have read the most.
func (s *search) places() (needed, further []waiting) {
	known := map[int]bool{}
	for _, left := range slices.Sorted(maps.Keys(s.waits)) {
		w, names, effects := s.waits[left], newNamer(), 0
		for _, taken := range w.before {
			if taken.Step.Actor != w.actor && names.take(taken.Step).durable {
				effects++
			}
		}
		if known[effects] {
			further = append(further, w)
		} else {
			needed = append(needed, w)
		}
		known[effects] = true
	}
	return needed, further
}

// exploreTimeout plays a few more schedules, if a request has waited for another one and may give up: the others are
// held until it has its answer. It may do the work itself. Only a Time that the user has chosen ends the needed ones.
func (s *search) exploreTimeout(ctx context.Context) error {
	if !s.triesTimeouts() || ctx.Err() != nil {
		return nil
	}
	needed, further := s.places()
	spare := time.Now().Add(min(patience, time.Until(s.end())))
	o := &timeoutStrategy{places: needed, awaitsPolls: s.opts.outwaited != nil && s.lastStep == 0} // no proof so far
	if s.opts.budget == 0 && s.opts.Latest.IsZero() {
		o.end = s.end()
	}
	stopped, diverged := s.stopped, s.diverged
	_, err := s.all(ctx, o, s.opts.Time)
	cutShort := o.isOver() && (o.outlasted || len(o.places) > 0)
	switch {
	case o.awaitsPolls && o.polls && (cutShort || o.outlasted):
		s.opts.outwaited.Store(true)
	case err != nil, !s.stillLooks():
	case cutShort:
		s.result.NotChecked = append(s.result.NotChecked, "some schedules in which a request waits until it gives up, since the time was over")
	case o.outlasted:
		s.result.NotChecked = append(s.result.NotChecked, fmt.Sprintf("what a request does when it has waited over %v for another one", o.patience()))
	case s.opts.budget == 0 && len(further) > 0 && time.Now().Before(spare):
		_, err = s.all(ctx, &timeoutStrategy{places: further, end: spare}, s.opts.Time)
	}
	s.stopped, s.diverged = stopped, diverged // the search was complete without these schedules
	return err
}

// timeoutStrategy is the strategy of these schedules.
type timeoutStrategy struct {
	places    []waiting
	end       time.Time // of all of them; zero for none
	since     time.Time // when the schedule reached its place
	outlasted bool      // the request did not give up, so it would not at another place
	late      straggler

	awaitsPolls bool // see AwaitingPolls
	polls       bool // the request of this schedule has sent a step since it reached its place
	aborted     bool // the store has aborted its transaction since then, so those steps wait for a lock
}

func (o *timeoutStrategy) patience() time.Duration {
	if o.awaitsPolls && o.polls {
		return longestPolling
	}
	return patience
}

// pause slows down a request that retries at once, so that the patience ends before the schedule has mostSteps.
func (o *timeoutStrategy) pause(n int) time.Duration {
	const prompt = mostSteps / 5 // steps without a pause, and as many for the rest of the schedule
	due := o.patience() * time.Duration(n-prompt) / (mostSteps - 2*prompt)
	return time.Until(o.since.Add(due))
}

func (o *timeoutStrategy) start() stepPolicy {
	o.since = time.Time{}
	o.outlasted, o.polls, o.aborted = false, false, false
	return o
}
func (*timeoutStrategy) restart()          {}
func (*timeoutStrategy) bound() int        { return few }
func (*timeoutStrategy) rest(int) []Share  { return nil }
func (o *timeoutStrategy) isOver() bool    { return !o.end.IsZero() && time.Now().After(o.end) }
func (o *timeoutStrategy) next(Trace) bool { return o.skip() }
func (o *timeoutStrategy) skip() bool {
	o.places, o.late = o.places[1:], straggler{}
	return len(o.places) > 0 && !o.outlasted && !o.isOver()
}

func (o *timeoutStrategy) choose(n int, m Moment, _ effect) (int, bool, error) {
	place := o.places[0]
	if n < len(place.before) {
		want := stepID(place.before[n].Step)
		at := m.find(func(s schedule.Step) bool { return stepID(s) == want })
		if at < 0 && o.late.awaited(n) {
			return nothing, true, nil
		}
		if at < 0 {
			return 0, false, diverged(n, want+"\n", fmt.Sprintln(m.id()))
		}
		return at, true, nil
	}
	if o.since.IsZero() {
		o.since = time.Now()
	}
	its := func(s schedule.Step) bool { return s.Actor == place.actor }
	at := m.find(its)
	o.aborted = o.aborted || slices.Contains(m.aborted, place.actor)
	o.polls = (o.polls || at >= 0) && !o.aborted // once it has given up, the stage no longer marks its polls as Asking
	switch {
	case o.outlasted, at < 0 && !slices.ContainsFunc(m.Timed, its):
	case o.isOver(), time.Since(o.since) > o.patience():
		o.outlasted = true
	case at >= 0:
		time.Sleep(o.pause(n))
		return at, true, nil
	default:
		return nothing, true, nil
	}
	return 0, true, nil
}

// noteTimeLimits tells a run that the strategy lets statements wait for their time limit. That delay is a fault of the
// test, so a request may fail by it.
func noteTimeLimits(run Run, policy stepPolicy, m Moment) {
	r, isStaged := run.(*scheduleRun)
	if _, outwaits := policy.(*timeoutStrategy); !outwaits || !isStaged {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, step := range m.Timed {
		r.actors[step.Actor].timedOut = true
	}
}
