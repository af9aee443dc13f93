package jobs

import (
	"context"
	"errors"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/observe"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

const (
	furtherSearches = 2           // for a job whose work has come
	workerStarts    = time.Minute // bounds the wait for that work
)

// FindJobs finds out what the service does without a request, and lets the stage hold that work if it matters. usual,
// if set, returns what the check has seen of the probe's request, if some of its work came late; otherwise nil.
func (c *Control) FindJobs(ctx context.Context, probe explore.Probe, usual func() *effect.Model) error {
	within := c.work.Profile().WorkWithin()
	err := c.searchJobs(ctx, probe, within)
	for n := 0; n < furtherSearches && err == nil && usual != nil && c.mayHaveMissedJob(); n++ {
		came, failed := c.awaitMissedWork(ctx, probe, usual())
		if failed != nil || !came {
			return failed
		}
		within *= 2
		err = c.searchJobs(ctx, probe, within)
	}
	if errors.Is(err, explore.ErrWaitsForJobs) && ctx.Err() == nil {
		c.found.unordered = err.Error() + ", so that work was not ordered. `idemstorm run race` tests it"
		return service.Pause(ctx, within)
	}
	if err != nil || !c.ops.SendsSetup() || !c.paused() {
		return err
	}
	c.work.Finish(ctx)
	c.stage.BeginWork(ctx)
	err = c.ops.Next(ctx, probe.Prepare)
	c.found.setupWorks = c.work.RunJobs(ctx, explore.Wait{Expected: true}) != explore.WorkNotBegun
	c.work.ExpectSetupJobs(c.found.setupWorks)
	return err
}

// searchJobs finds the jobs that follow a request within some time.
func (c *Control) searchJobs(ctx context.Context, probe explore.Probe, within time.Duration) error {
	err := c.stage.RecordBackground(ctx, within)
	if err != nil || !c.work.Profile().DeclaresWork() && c.stage.OnlyReadsElsewhere() {
		return err
	}
	return c.stage.FindJobs(ctx, within, explore.Probe{Send: probe.Send, Prepare: func(ctx context.Context) error {
		return c.prepareProbe(ctx, probe, within)
	}})
}

func (c *Control) prepareProbe(ctx context.Context, probe explore.Probe, within time.Duration) error {
	c.work.Await(ctx, wait.NoLonger()) // the search has waited for the work
	err := c.ops.Next(ctx, probe.Prepare)
	if err != nil || !c.ops.SendsSetup() {
		return err
	}
	return service.Pause(ctx, within) // the setup may leave work too
}

// mayHaveMissedJob reports whether a search has found no work, although the stage would see each of its steps.
func (c *Control) mayHaveMissedJob() bool {
	return c.stage.OrdersJobs() && !c.paused() && len(c.bed.Attached().Unordered()) == 0
}

// awaitMissedWork reports whether a request leaves some of its usual changes to a job, and waits for them. A worker that
// was still starting during the search runs from then on.
func (c *Control) awaitMissedWork(ctx context.Context, probe explore.Probe, usual *effect.Model) (came bool, _ error) {
	if usual == nil {
		return false, nil
	}
	err := c.prepareProbe(ctx, probe, c.work.Profile().WorkWithin())
	if err != nil {
		return false, err
	}
	o, windows := observe.Open(ctx, c.bed, time.Now())
	defer o.Close()
	lacks := func() bool {
		w := windows.Changes(ctx)
		w.Operations = effect.Operations{Done: 1, Faultless: true}
		return o.Active() && usual.Compare(w).Lacks()
	}
	c.stage.PauseJobs(ctx)
	defer c.stage.ResumeJobs()
	windows.Begin(ctx)
	if !probe.Send(ctx) {
		return false, ctx.Err()
	}
	if !lacks() {
		c.found.doneAtAnswer = o.Active()
		return false, ctx.Err()
	}
	c.work.Await(ctx, wait.While(lacks, workerStarts))
	return !lacks(), ctx.Err()
}
