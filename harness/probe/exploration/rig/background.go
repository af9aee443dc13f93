package rig

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// findBackground is FindJobs with the usual request.
func (x *Rig) findBackground(ctx context.Context) error {
	var c explore.Case
	err := x.FindJobs(ctx, x.checked().LateModel, explore.Probe{
		Prepare: x.prepareCase(&c),
		Send:    func(ctx context.Context) bool { return x.Ask(ctx, x.Clients[0], c).Status != 0 },
	})
	if err == nil && x.Ops.Traits().DeclaresWork && x.checked().QueuesNothing() {
		x.Jobs.FindIdle(ctx, x.checked().Prompt(), x.Known.Snapshot().HasTimers())
		x.Learn(calibration.Calibration{Idle: x.Jobs.Found().Idle()})
	}
	return err
}

// FindJobs takes the jobs of an earlier exploration, or looks for them with a probe.
func (x *Rig) FindJobs(ctx context.Context, usual func() *effect.Model, probe explore.Probe) error {
	x.followQueues(ctx)
	defer x.findSubscriptions(ctx)
	if known := x.Opts.explored; known != nil && x.hasQueuesOf(known.Stage) {
		return x.Jobs.Adopt(ctx, known.Jobs)
	}
	if (x.Bed.Target.Idle || x.isSilent()) && !x.Ops.Traits().DeclaresWork {
		return nil
	}
	return x.Jobs.FindJobs(ctx, probe, usual)
}

// HasWorkingJob reports whether the stage knows a job that does some work of the request.
func (x *system) HasWorkingJob() bool {
	return slices.ContainsFunc(x.Stage.Jobs(), func(job *explore.Job) bool { return job.Works })
}

// isSilent reports whether the idle service has sent nothing in the check. One that has ended early has only watched the
// first request.
func (x *system) isSilent() bool {
	if x.Opts.series != nil && x.Check() == nil {
		return x.Ops.Waits().Silent
	}
	return x.checked().Silent()
}
