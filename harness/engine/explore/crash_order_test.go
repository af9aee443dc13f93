package explore

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

func TestEachStepGetsAFaultBeforeAnyGetsASecond(t *testing.T) {
	var points []plannedPoint
	for step, faults := range []string{"abc", "abc", "a", "abc"} {
		for _, name := range faults {
			points = append(points, plannedPoint{fault: Fault{Name: string(name)}, step: step})
		}
	}
	var got []string
	for _, p := range spread(points) {
		got = append(got, fmt.Sprint(p.fault.Name, p.step))
	}
	if want := []string{"a0", "b1", "a2", "a3", "b0", "c1", "b3", "c0", "a1", "c3"}; !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}

func TestTheLastRoundEndsEarlyOnlyIfItCannotBeCompleted(t *testing.T) {
	c := crash{plan: CrashPlan{Fill: 100 * time.Second}}
	for _, want := range []struct {
		inAll   time.Duration
		left    int
		sampled bool
	}{{49, 1000, false}, {50, 1000, true}, {50, 50, false}, {50, 51, true}, {90, 10, false}} {
		if got := c.isSampled(want.inAll*time.Second, 20*time.Second, 20, want.left); got != want.sampled {
			t.Errorf("%+v: %v", want, got)
		}
	}
}

func TestAParkedKeyIsJudgedBeforeAPointThatWouldMakeItLate(t *testing.T) {
	now := time.Now()
	c := crash{plan: CrashPlan{Class: func(Attempt) string { return "done" }}}
	c.parked = []parkedPoint{{Parked: &Parked{
		Due: now.Add(time.Hour), Latest: now.Add(2 * time.Hour),
		Resume: func(context.Context) ([]Play, schedule.Outcome, error) {
			return []Play{{Sent: []Attempt{{}}}}, schedule.Outcome{}, nil
		},
	}}}
	for judged, lasts := range []time.Duration{time.Minute, 3 * time.Hour} {
		if err := c.resumeDue(t.Context(), lasts); err != nil || len(c.result.Points) != judged {
			t.Errorf("before a point of %v, %d keys were judged: %v", lasts, len(c.result.Points), err)
		}
	}
}
