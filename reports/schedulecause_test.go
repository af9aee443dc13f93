package reports

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/schedule"
)

func TestTheCauseFollowsFromTheOrderOfTheSteps(t *testing.T) {
	step := func(actor int, sql string) schedule.Taken {
		return schedule.Taken{Step: schedule.Step{Actor: actor, SQL: sql}}
	}
	waits := step(1, "SELECT pg_advisory_xact_lock($1)")
	waits.Blocked = []schedule.Blocked{{Step: waits.Step, On: []int{0}}}
	expired := schedule.Taken{Step: schedule.Step{Kind: schedule.Expire, Store: schedule.Redis}}
	twice := schedule.Outcome{Violated: []schedule.Violation{{Invariant: "at-most-once"}}}
	for name, c := range map[string]struct {
		steps []schedule.Taken
		want  string
	}{
		"both find nothing":             {[]schedule.Taken{step(0, "SELECT 1"), step(1, "SELECT 1")}, cures["at-most-once"]},
		"reads after its lock":          {[]schedule.Taken{step(1, "BEGIN"), waits}, ""},
		"an older snapshot":             {[]schedule.Taken{step(1, "BEGIN ISOLATION LEVEL REPEATABLE READ"), waits}, oldSnapshot},
		"the other one has a snapshot":  {[]schedule.Taken{step(0, "begin isolation level repeatable read"), waits}, ""},
		"a lock expires while it works": {[]schedule.Taken{step(0, "SELECT 1"), expired}, cures["zombie-fenced"]},
	} {
		if got := scheduleAdvice(&schedule.Schedule{Preemptions: 1, Steps: c.steps, Outcome: twice}); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
	if got := scheduleAdvice(&schedule.Schedule{GaveUp: true, Outcome: twice}); got != gaveUpWaiting {
		t.Errorf("a request gave up waiting: %q", got)
	}
}
