package explore

import (
	"context"
	"slices"
)

// Two requests have each left work to one job. This file brings the two cycles to their beginnings.

// WithOwnWork says that each job among the actors has work of its own, so that no lease ends.
func WithOwnWork(s Scenario) Scenario {
	s.ownWork = true
	return s
}

// AwaitBothCycles follows PrepareJob. It reports whether two processes can each begin a cycle, so that a schedule can
// order their steps. Otherwise one process has both, or the second one waits for the first.
func AwaitBothCycles(ctx context.Context, s *Stage, job *Job) (apart bool) {
	j := &s.jobs
	defer j.drive()()
	if job.Polls {
		return job.Instances > 1
	}
	j.backlog(ctx) // makes a delayed job due
	j.await(ctx, j.within, func() bool {
		apart = len(j.waiting(job, nil)) > 1
		return j.countParked(job) > 1
	})
	return apart
}

// WorkOff runs one cycle at a time, until no job finds work.
func WorkOff(ctx context.Context, s *Stage) {
	j := &s.jobs
	defer j.drive()()
	j.runUntilIdle(ctx, Wait{Within: j.within}, nil)
}

// countParked needs mu.
func (j *jobs) countParked(job *Job) (n int) {
	for _, w := range j.parked {
		if j.byEntry(w.process, w.form) == job {
			n++
		}
	}
	return n
}

// HasWorkedTwice reports whether each usual write of a job was committed for two requests since BeginWork.
func HasWorkedTwice(s *Stage, job *Job) (twice bool) {
	j := &s.jobs
	lacks := func(form string) bool { return slices.Contains(job.forms, form) && j.done[form] < 2*j.timesDone[form] }
	j.locked(func() { twice = !slices.ContainsFunc(j.expected, lacks) })
	return twice
}
