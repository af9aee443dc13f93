package operation

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/tracker"
)

// This file lets the jobs of two requests that run Together overlap.

// WorkingJobs lists the jobs that save the work of a request, in the order of that work.
func (r *Runner) WorkingJobs() (jobs []*explore.Job) {
	if !r.holdsJobs() {
		return nil
	}
	for _, job := range r.stage.Jobs() {
		if job.Works && job.Saves {
			jobs = append(jobs, job)
		}
	}
	return jobs
}

// HoldBefore brings the work of the requests so far to where a job finds it.
func (r *Runner) HoldBefore(ctx context.Context, job *explore.Job) { r.stage.PrepareJob(ctx, job) }

// WorkOff runs the jobs of the requests so far, and leaves the operation open.
func (r *Runner) WorkOff(ctx context.Context) { explore.WorkOff(ctx, r.stage) }

// LineUp sends two requests in turn, and holds their work before a job. It reports whether two processes have that work.
func (r *Runner) LineUp(ctx context.Context, job *explore.Job, send func(request int)) (apart bool) {
	for request := range 2 {
		send(request)
		r.HoldBefore(ctx, job)
	}
	return explore.AwaitBothCycles(ctx, r.stage, job)
}

// ReleaseBoth follows LineUp. It lets the work go on at one moment, in any order of its steps. End must follow.
func (r *Runner) ReleaseBoth(ctx context.Context, job *explore.Job) {
	end := tracker.End{Within: latest}
	if job.Queue == "" || r.LosesWithWorker(job) { // no queue shows its end
		end.Missing = func() bool { return !explore.HasWorkedTwice(r.stage, job) }
	}
	r.awaitFreely(ctx, end)
}
