// Package jobs finds the background jobs of a service, and lets an exploration decide when they run.
//
// For example, a worker sends a mail for each new order. Once that job is found, it is paused during each operation.
// A crash point can then strike its steps, and the jobs of two orders can be released at the same moment.
package jobs

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// Operations are the operations that leave the jobs.
type Operations interface {
	// Next gives an operation its data and its key. It opens no window, and pauses no job.
	Next(ctx context.Context, prepare func(context.Context) error) error
	// SendsSetup reports whether each operation has setup requests of its own.
	SendsSetup() bool
	// Pinned is true while different requests are compared.
	Pinned() bool
}

// Control decides when the jobs of one testbed run.
type Control struct {
	bed   *testbed.Testbed
	work  *wait.Work
	ops   Operations
	stage *explore.Stage // nil before Hold
	found Found
}

// Found is what FindJobs has found out. It holds for each testbed of the service.
type Found struct {
	stage      *explore.Stage // knows the steps of the jobs
	unordered  string         // why the jobs cannot be paused; "" if they can
	setupWorks bool           // setup requests leave work to the jobs

	doneAtAnswer bool  // a request has made all its usual changes while the jobs were paused
	idle         *Idle // see FindIdle
}

// New returns a control under which the jobs run freely until Hold.
func New(bed *testbed.Testbed, work *wait.Work, ops Operations) *Control {
	return &Control{bed: bed, work: work, ops: ops}
}

// Hold says which stage decides on the steps of the service.
func (c *Control) Hold(s *explore.Stage) {
	c.stage, c.found.stage = s, s
	c.work.Hold(wait.OnStage(s))
}

// paused reports whether the stage sees the work that follows a request, and can take it to its end.
func (c *Control) paused() bool { return c.stage != nil && c.stage.FollowsWork() }

// Pause holds the jobs for an operation that begins.
func (c *Control) Pause(ctx context.Context, p wait.Purpose) {
	if c.stage != nil && (p == wait.Trial || p == wait.Together || c.paused()) {
		c.stage.BeginWork(ctx)
	}
}

// ExpectSleeps tells the stage for how long each execution sleeps.
func (c *Control) ExpectSleeps(d time.Duration) {
	if c.stage != nil {
		explore.ExpectSleeps(c.stage, d)
	}
}

// Found returns what FindJobs or Adopt has found.
func (c *Control) Found() Found { return c.found }

// Adopt takes the place of FindJobs.
func (c *Control) Adopt(ctx context.Context, known Found) error {
	err := c.work.Await(ctx, wait.Settled())
	c.found.unordered, c.found.setupWorks = known.unordered, known.setupWorks
	c.found.idle = known.idle
	c.work.ExpectSetupJobs(known.setupWorks)
	if known.stage.OrdersJobs() || known.stage.HasBackground() {
		explore.Adopt(c.stage, known.stage, explore.OfJobs)
	}
	return err
}

// LosesWithWorker reports whether a job is of a library that keeps no record of it while it runs.
func (c *Control) LosesWithWorker(job *explore.Job) bool { return c.work.LosesWithWorker(job) }

// ReachesJobs reports whether a fault can strike each step of the background work. Jobs without a worker have none,
// in any stage, and are a question already.
func (c *Control) ReachesJobs() bool {
	neverRun := !c.work.Profile().DeclaresOtherWork() && c.bed.Attached().Jobs.NoWorker()
	return c.found.unordered == "" && (c.paused() || !c.work.Profile().DeclaresWork() || neverRun || c.found.idle != nil)
}

// Processes lists the processes whose steps are part of an operation.
func (c *Control) Processes() []*target.Replica {
	if c.paused() || service.CalledCompanions(c.bed) > 0 {
		return slices.Concat(c.bed.Replicas, c.bed.Companions)
	}
	return c.bed.Replicas
}

// Yield lets paused jobs run between two attempts. A key may be in progress until a job has done its work.
func (c *Control) Yield(ctx context.Context) {
	if c.paused() {
		c.work.RunJobs(ctx, explore.Wait{})
		c.stage.PauseJobs(ctx)
	}
}

// overtakesWithin is the time that a job gets beyond three times its usual one.
const overtakesWithin = 2 * time.Second

var errNotOvertaken = errors.New("a job did not end while its request was held, so the test has not seen what it " +
	"does if it ends first. Give it more time with effects_within")

// LetJobsOvertake runs the queued jobs while a request is held. A job that neither ends nor shows that it waits
// for the request is unfinished.
func (c *Control) LetJobsOvertake(ctx context.Context) (unfinished error) {
	within := overtakesWithin + max(3*c.bed.Attached().Jobs.Longest(), c.work.Profile().Effects)
	waiting, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	if c.bed.Backlog(waiting) == 0 {
		return nil
	}
	waits := explore.JobsAskAgain(c.stage, func() { c.work.Await(waiting, wait.Queues()) })
	if waits || waiting.Err() == nil || ctx.Err() != nil || service.WaitingForLocks(ctx, c.bed) > 0 {
		return nil
	}
	return errNotOvertaken
}
