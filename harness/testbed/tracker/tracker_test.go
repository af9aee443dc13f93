package tracker_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/idemstorm/idemstorm/harness/testbed/tracker"
)

const second = time.Second

// service does its work at fixed times of the test's own clock.
type service struct {
	began   time.Time
	changes []time.Duration
	drained int
	queued  int // after the first look at the queues
}

func (s *service) now() time.Duration { return time.Since(s.began) }

func (s *service) changed() (has bool) {
	for len(s.changes) > 0 && s.changes[0] <= s.now() {
		s.changes, has = s.changes[1:], true
	}
	return has
}

func (s *service) AwaitConsumers(context.Context) int {
	s.drained++
	return 0
}

func (s *service) Backlog(context.Context) int { return s.queued }

func TestWorkEndsAtItsLastSign(t *testing.T) {
	for name, c := range map[string]struct {
		end               tracker.End
		complete          time.Duration // when nothing is missing any more
		changes           []time.Duration
		want              time.Duration
		missing, restless bool
	}{
		"no sign costs no time":                 {},
		"late work is awaited":                  {end: tracker.End{Within: 9 * second}, complete: 2 * second, want: 2 * second},
		"lost work is missing":                  {end: tracker.End{Within: 3 * second}, complete: time.Hour, want: 3 * second, missing: true},
		"work at the limit counts":              {end: tracker.End{Within: 3 * second}, complete: 3 * second, want: 3 * second},
		"the quiet follows the work":            {end: tracker.End{Within: 9 * second, Quiet: second}, complete: 2 * second, want: 3 * second},
		"each change begins the quiet anew":     {end: tracker.End{Quiet: 2 * second}, changes: []time.Duration{second, 2 * second}, want: 4 * second},
		"a change at the last look counts":      {end: tracker.End{Quiet: second}, changes: []time.Duration{second}, want: 2 * second},
		"the first change may take longer":      {end: tracker.End{First: 8 * second, Quiet: second}, changes: []time.Duration{5 * second}, want: 6 * second},
		"no change shortens the least time":     {end: tracker.End{AtLeast: 3 * second}, changes: []time.Duration{second}, want: 3 * second},
		"a service that never rests is told of": {end: tracker.End{Quiet: 2 * second, AtMost: second}, changes: []time.Duration{second / 2, 2 * second}, want: 2 * second, restless: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := &service{began: time.Now(), changes: c.changes}
				c.end.Missing, c.end.Changed = func() bool { return s.now() < c.complete }, s.changed
				seen, err := c.end.Await(t.Context())
				if late := s.now() - c.want; err != nil || late < 0 || late > second/10 || seen.Missing != c.missing || seen.Restless != c.restless {
					t.Errorf("after %v: %+v, %v", s.now(), seen, err)
				}
			})
		})
	}
}

func TestLateWorkMayQueueMore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &service{began: time.Now()}
		_, err := tracker.End{Queues: s, Missing: func() bool { return s.now() < second }, Within: time.Minute}.Await(t.Context())
		if err != nil || s.drained != 2 {
			t.Errorf("the queues were awaited %d times: %v", s.drained, err)
		}
	})
}

func TestAJobThatIsQueuedDuringTheSilenceIsAwaited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for queued, want := range []int{1, 2} {
			s := &service{queued: queued}
			_, err := tracker.End{Queues: s, AtLeast: second}.Await(t.Context())
			if err != nil || s.drained != want {
				t.Errorf("with %d jobs, the queues were awaited %d times: %v", queued, s.drained, err)
			}
		}
	})
}

func TestAnInterruptionIsNoEndOfWork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), second)
		defer cancel()
		seen, err := tracker.End{Missing: func() bool { return true }, Within: time.Minute, Quiet: time.Minute}.Await(ctx)
		if !seen.Missing || !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("%+v, %v", seen, err)
		}
	})
}
