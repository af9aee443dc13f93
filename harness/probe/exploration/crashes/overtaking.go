package crashes

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

// A request that queues a job before its commit may be overtaken by that job.

// slowStep holds a step until the jobs that were queued so far have run. Nothing fails.
func (x *crashRun) slowStep(ctx context.Context) explore.Fault {
	return explore.Fault{Name: schedule.SlowStep, Story: "the step is slow, so a job that is already queued runs first", Freeze: func() error {
		if unfinished := x.Jobs.LetJobsOvertake(ctx); unfinished != nil {
			x.Judge.Note(invariant.Judgement{Open: []string{unfinished.Error()}})
		}
		return ctx.Err()
	}}
}

func isSlowStep(beside explore.SideEffects) bool {
	return len(beside.Events) > 0 && beside.Events[0].Fault != nil && beside.Events[0].Fault.Name == schedule.SlowStep
}
