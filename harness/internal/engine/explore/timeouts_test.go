package explore

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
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
