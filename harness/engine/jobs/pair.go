package jobs

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
)

// This file lets the jobs of two requests that run Together overlap.

// WorkingJobs lists the jobs that save the work of a request, in the order of that work.
func (c *Control) WorkingJobs() (jobs []*explore.Job) {
	if !c.paused() {
		return nil
	}
	for _, job := range c.stage.Jobs() {
		if job.Works && job.Saves {
			jobs = append(jobs, job)
		}
	}
	return jobs
}

// HoldBefore brings the work of the requests so far to where a job finds it.
func (c *Control) HoldBefore(ctx context.Context, job *explore.Job) { c.stage.PrepareJob(ctx, job) }

// WorkOff runs the jobs of the requests so far, and leaves the operation open.
func (c *Control) WorkOff(ctx context.Context) { explore.WorkOff(ctx, c.stage) }

// LineUp sends two requests in turn, and holds their work before a job. It reports whether two processes have that work.
func (c *Control) LineUp(ctx context.Context, job *explore.Job, send func(request int)) (apart bool) {
	for request := range 2 {
		send(request)
		c.HoldBefore(ctx, job)
	}
	return explore.AwaitBothCycles(ctx, c.stage, job)
}

// ReleaseBoth follows LineUp. It lets the work go on at one moment, in any order of its steps. End must follow.
func (c *Control) ReleaseBoth(ctx context.Context, job *explore.Job) {
	var missing func() bool
	if job.Queue == "" || c.LosesWithWorker(job) { // no queue shows its end
		missing = func() bool { return !explore.HasWorkedTwice(c.stage, job) }
	}
	c.work.Await(ctx, wait.While(missing, wait.Latest))
}
