package exploration

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
)

// findBackground is findJobs with the usual request.
func (x *Exploration) findBackground(ctx context.Context) error {
	var c explore.Case
	return x.findJobs(ctx, x.checked().LateModel, explore.Probe{
		Prepare: x.prepareCase(&c),
		Send:    func(ctx context.Context) bool { return x.ask(ctx, x.clients[0], c).Status != 0 },
	})
}

// findJobs takes the jobs of an earlier exploration, or looks for them with a probe.
func (x *Exploration) findJobs(ctx context.Context, usual func() *effect.Model, probe explore.Probe) error {
	x.followQueues(ctx)
	defer x.findSubscriptions(ctx)
	if known := x.opts.explored; known != nil && x.hasQueuesOf(known.Stage) {
		return x.jobs.Adopt(ctx, known.Jobs)
	}
	if (x.bed.Target.Idle || x.isSilent()) && !x.ops.Traits().DeclaresWork {
		return nil
	}
	return x.jobs.FindJobs(ctx, probe, usual)
}

// hasWorkingJob reports whether the stage knows a job that does some work of the request.
func (x *system) hasWorkingJob() bool {
	return slices.ContainsFunc(x.stage.Jobs(), func(job *explore.Job) bool { return job.Works })
}

// isSilent reports whether the idle service has sent nothing in the check. One that has ended early has only watched the
// first request.
func (x *system) isSilent() bool {
	if x.opts.series != nil && x.check() == nil {
		return x.ops.Waits().Silent
	}
	return x.checked().Silent()
}
