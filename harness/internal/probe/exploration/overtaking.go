package exploration

import (
	"context"
	"fmt"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/judge/invariant"
)

// A request that queues a job before its commit may be overtaken by that job.

// overtakesWithin is the time that a job gets beyond three times its usual one. If it needs more, it waits for the request.
const overtakesWithin = 2 * time.Second

// slowStep holds a step until the jobs that were queued so far have run. Nothing fails.
func (x *crashRun) slowStep(ctx context.Context) explore.Fault {
	return explore.Fault{Name: schedule.SlowStep, Story: "the step is slow, so a job that is already queued runs first", Freeze: func() error {
		within := overtakesWithin + max(3*x.bed.Attached().Jobs.Longest(), x.bed.Target.Effects())
		waiting, cancel := context.WithTimeout(ctx, within)
		defer cancel()
		if x.bed.Backlog(waiting) > 0 {
			x.stage.ResumeJobs()
			if x.bed.AwaitConsumers(waiting); waiting.Err() != nil && ctx.Err() == nil && service.WaitingForLocks(ctx, x.bed) == 0 {
				x.judge.Note(invariant.Judgement{NotChecked: []string{fmt.Sprintf(
					"what a job does that ends before the commit of its request: it had not ended after %v, far beyond its usual time", within.Round(time.Second))}})
			}
		}
		return ctx.Err()
	}}
}

func isSlowStep(beside explore.SideEffects) bool {
	return len(beside.Events) > 0 && beside.Events[0].Fault != nil && beside.Events[0].Fault.Name == schedule.SlowStep
}
