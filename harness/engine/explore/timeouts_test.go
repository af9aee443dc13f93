package explore

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// impatient has a request that makes three calls, and a duplicate that waits for it until a time limit. The duplicate
// does harm only if it gives up before the first call.
type impatient struct {
	limit  time.Duration
	began  time.Time
	calls  int
	gaveUp int // before this call, from 1
}

func (s *impatient) Begin(context.Context) (Run, error) {
	return &impatient{limit: s.limit, began: time.Now()}, nil
}

func (s *impatient) Settle(context.Context) (Moment, error) {
	if s.calls == 3 {
		return Moment{Over: true}, nil
	}
	m := Moment{Held: []schedule.Step{{Store: schedule.HTTP, Kind: schedule.Statement, SQL: "POST /pay", Writes: true}}}
	if time.Since(s.began) < s.limit {
		m.Timed = []schedule.Step{{Actor: 1}}
	} else if s.gaveUp == 0 {
		s.gaveUp = s.calls + 1
	}
	return m, nil
}

func (s *impatient) Release(schedule.Step) error {
	s.calls++
	return nil
}

func (s *impatient) Finish(context.Context) (o schedule.Outcome, _ error) {
	if s.gaveUp == 1 {
		o.Violated = []schedule.Violation{{Invariant: "at-most-once"}}
	}
	return o, nil
}

func TestADuplicateGivesUpAtEachPlaceHoweverLongTheOthersTook(t *testing.T) {
	for _, limit := range []time.Duration{time.Second, patience - time.Second, time.Hour} {
		synctest.Test(t, func(t *testing.T) {
			r, err := Search(t.Context(), &impatient{limit: limit}, WithBudget(Options{Preemptions: Rising}, 6000))
			givesUp := limit < patience
			if err != nil || (r.Violating > 0) != givesUp || !givesUp && (len(r.NotChecked) != 1 || r.Took > 2*patience) {
				t.Errorf("limit %v: %v, %d violations in %v, not checked: %q", limit, err, r.Violating, r.Took, r.NotChecked)
			}
		})
	}
}

// poller is impatient with a duplicate that asks once a second.
type poller struct{ impatient }

func (s *poller) Begin(context.Context) (Run, error) {
	return &poller{impatient{limit: s.limit, began: time.Now()}}, nil
}

func (s *poller) Settle(ctx context.Context) (Moment, error) {
	m, err := s.impatient.Settle(ctx)
	m.Asking, m.Timed = m.Timed, nil
	return m, err
}

func (s *poller) Release(step schedule.Step) error {
	if step.Actor == 0 {
		return s.impatient.Release(step)
	}
	time.Sleep(time.Second)
	return nil
}

func TestADuplicateThatPollsIsSeenToGiveUpOrIsReported(t *testing.T) {
	for limit, givesUp := range map[time.Duration]bool{time.Second: true, time.Minute: true, time.Hour: false} {
		synctest.Test(t, func(t *testing.T) {
			var outwaited atomic.Bool
			o := AwaitingPolls(WithBudget(Options{Preemptions: Rising}, 6000), &outwaited)
			r, err := Search(t.Context(), &poller{impatient{limit: limit}}, o)
			if err != nil || (r.Violating > 0) != givesUp || outwaited.Load() == givesUp {
				t.Errorf("limit %v: %v, %d violations, outwaited: %t", limit, err, r.Violating, outwaited.Load())
			}
		})
	}
}

func TestAReplayFollowsARequestThatPollsMoreOrLessOften(t *testing.T) {
	sent := func(polls int) []schedule.Step {
		return append(slices.Repeat([]schedule.Step{{SQL: "SELECT done FROM keys"}}, polls), schedule.Step{SQL: "DELETE FROM keys"})
	}
	saved := &schedule.Schedule{}
	for _, step := range sent(10) {
		saved.Steps = append(saved.Steps, schedule.Taken{Step: step})
	}
	for polls, follows := range map[int]bool{1: false, 6: true, 10: true, 30: true, 1000: false} {
		r, followed := replayer{saved: saved}, true
		for n, step := range sent(polls) {
			choice, _, err := r.choose(n, Moment{Held: []schedule.Step{step}}, effect{})
			followed = followed && err == nil && choice == 0
		}
		if followed != follows {
			t.Errorf("%d polls instead of 10: followed is %t", polls, followed)
		}
	}
}
