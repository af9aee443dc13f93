package explore

import "time"

// ExpectSleeps tells a stage by how much an actor may pause longer than when the stage has measured it.
func ExpectSleeps(s *Stage, d time.Duration) { s.jobs.sleeps.Store(int64(d)) }

// asleep is that time with a margin, since the length of a sleep may be random.
func (j *jobs) asleep() time.Duration { return 2 * time.Duration(j.sleeps.Load()) }

// JobsMayClaim reports whether the jobs of a request write more than once, as one does that takes a lock for its work.
func JobsMayClaim(s *Stage) (may bool) {
	s.jobs.locked(func() { may = len(s.jobs.expected) > 1 })
	return may
}
