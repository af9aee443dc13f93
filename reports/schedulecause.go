package reports

import (
	"regexp"

	"github.com/idemstorm/idemstorm/harness/schedule"
)

// oldSnapshot is the cure for a transaction that waits for a lock, and then reads what was there before.
const oldSnapshot = "A transaction with REPEATABLE READ or SERIALIZABLE still sees the data from before it got its lock. Take the lock before the transaction begins, use READ COMMITTED, " +
	"or put a unique index on the table that the work writes to."

// gaveUpWaiting is the cure for a duplicate that does the work itself if the first request takes long.
const gaveUpWaiting = "A duplicate waits for the first request, gives up, and does the work itself. Answer it with 409. Or let it take over the claim so that the first request can no longer commit."

var keepsSnapshot = regexp.MustCompile(`(?i)\b(repeatable\s+read|serializable)\b`)

// scheduleAdvice says how the mistake that a schedule shows is usually made, and how to avoid it; "" if the order of the steps does not tell.
func scheduleAdvice(s *schedule.Schedule) string {
	if len(s.Outcome.Violated) == 0 || s.Outcome.Violated[0].Invariant != "at-most-once" {
		return ""
	}
	if s.GaveUp {
		return gaveUpWaiting
	}
	waited, snapshots := false, map[int]bool{} // by actor
	for _, taken := range s.Steps {
		if taken.Step.Kind == schedule.Expire {
			return cures["zombie-fenced"]
		}
		if taken.Step.Store == schedule.Postgres && keepsSnapshot.MatchString(taken.Step.SQL) {
			snapshots[taken.Step.Actor] = true
		}
		for _, b := range taken.Blocked {
			if waited = true; snapshots[b.Step.Actor] {
				return oldSnapshot
			}
		}
	}
	if waited || s.Preemptions == 0 { // a lock did not help, or the requests did not meet
		return ""
	}
	return cures["at-most-once"]
}
