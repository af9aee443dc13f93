package exploration

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/engine/observe"
	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/tracker"
)

// background is what an exploration knows of the work that the service does beside its requests.
type background struct {
	unordered   string // why that work cannot be ordered; "" if it can
	setupWorks  bool   // setup requests leave work to jobs
	jobsTried   bool   // their schedules were played
	needsWarmUp bool   // all connections have broken

	unsubscribed bool  // a process has stopped consuming after a fault
	brokerCuts   int64 // see lostBroker
}

// workWithin is how long work may take to follow its request.
func (x *system) workWithin() time.Duration { return max(listening, x.bed.Target.Effects()) }

// declaresWork reports whether the target file says that work goes on beside the requests.
func (x *system) declaresWork() bool {
	return x.bed.Target.Effects() > 0 || len(x.bed.Companions) > 0 || len(x.bed.OwnQueues()) > 0 || x.bed.FeedsItself()
}

// findBackground finds out what the service does without a request, and brings that work under control if it matters.
func (x *Exploration) findBackground(ctx context.Context) error {
	var c explore.Case
	found, err := x.findJobs(ctx, explore.Probe{
		Prepare: func(ctx context.Context) (err error) {
			if x.rewinds() { // the jobs run freely, and the stage has waited for their work
				x.awaited.Store(x.keys.Load())
			}
			if c, err = x.newCase(ctx); err != nil || len(x.bed.Target.Setup) == 0 {
				return err
			}
			return service.Pause(ctx, x.workWithin()) // the setup may leave work too
		},
		Send: func(ctx context.Context) bool { return x.ask(ctx, x.clients[0], c).Status != 0 },
	})
	if !found || len(x.bed.Target.Setup) == 0 || !x.stage.FollowsWork() {
		return err
	}
	x.stage.BeginWork(ctx)
	_, err = x.newCase(ctx)
	x.setupWorks = x.stage.RunJobs(ctx, explore.Wait{Expected: true, Within: x.workWithin()}) != explore.WorkNotBegun
	return err
}

// findJobs takes the jobs of an earlier exploration, or looks for them with a probe. It reports whether that has found them.
func (x *Exploration) findJobs(ctx context.Context, probe explore.Probe) (found bool, _ error) {
	x.followQueues(ctx)
	defer x.findSubscriptions(ctx)
	if known := x.opts.known; known != nil && x.hasQueuesOf(known.stage) {
		err := service.Pause(ctx, observe.Lag(x.bed.Target, nil, false)) // for the work of the first requests
		if x.unordered, x.setupWorks = known.unordered, known.setupWorks; known.stage.OrdersJobs() || known.stage.HasBackground() {
			x.stage.AdoptJobs(known.stage)
		}
		return false, err
	}
	if (x.bed.Target.Idle || x.checked().Silent()) && !x.declaresWork() {
		return false, nil
	}
	if err := x.stage.RecordBackground(ctx, x.workWithin()); err != nil || !x.declaresWork() && x.stage.OnlyReadsElsewhere() {
		return false, err
	}
	err := x.stage.FindJobs(ctx, x.workWithin(), probe)
	if errors.Is(err, explore.ErrWaitsForJobs) && ctx.Err() == nil {
		x.unordered = err.Error() + ", so that work was not ordered. `idemstorm run race` tests it"
		return false, service.Pause(ctx, x.workWithin())
	}
	return err == nil, err
}

// served sends a request while the jobs are paused, and then lets them do its work one at a time. So two of them do not
// race by chance. fresh says that the request is the first under its key.
func (x *Exploration) served(ctx context.Context, fresh bool, send func() explore.Attempt) explore.Attempt {
	if !x.stage.FollowsWork() {
		defer x.awaitUnordered(ctx)
		return send()
	}
	x.stage.BeginWork(ctx)
	a, answered := send(), time.Now()
	x.runJobs(ctx, explore.Wait{Expected: fresh && x.succeeded(explore.Play{Sent: []explore.Attempt{a}})})
	if !fresh { // its work may be none that the jobs know
		_ = service.Pause(ctx, time.Until(answered.Add(observe.Lag(x.bed.Target, x.observer, false)))) // the caller asks ctx
	}
	return a
}

// awaitUnordered waits for the consumers of the service, unless the stage may hold their deliveries.
func (x *system) awaitUnordered(ctx context.Context) {
	if !x.stage.OrdersJobs() {
		x.bed.AwaitConsumers(ctx)
	}
}

func (x *system) runJobs(ctx context.Context, wait explore.Wait) explore.Work {
	wait.Within = max(wait.Within, x.workWithin())
	return x.stage.RunJobs(ctx, wait)
}

// awaitWork is awaitEffects after the requests of a schedule, whose work must come if one has succeeded.
func (x *Exploration) awaitWork(ctx context.Context, plays []explore.Play) error {
	if x.stage.FollowsWork() {
		x.runJobs(ctx, explore.Wait{Expected: slices.ContainsFunc(plays, x.succeeded)})
	}
	return x.awaitEffects(ctx, 0)
}

// awaitEffects waits until a worker that acts after the answers has done so, and would have done it twice.
func (x *Exploration) awaitEffects(ctx context.Context, atLeast time.Duration) error {
	defer x.awaited.Store(x.keys.Load())
	if x.stage.FollowsWork() {
		x.runJobs(ctx, explore.Wait{})
		return ctx.Err()
	}
	x.stage.ResumeJobs()
	_, err := tracker.End{Queues: x.bed, AtLeast: max(atLeast, observe.Lag(x.bed.Target, x.observer, x.callsLate() > 0))}.Await(ctx)
	return err
}

// describeLateEffects says what is not explored of a service whose effects come after the answers.
func (x *Exploration) describeLateEffects() (out []string) {
	switch ordered := x.stage.OrdersJobs(); {
	case x.unordered != "":
		return []string{x.unordered}
	case ordered && !x.stage.FollowsWork() && len(x.stage.Jobs()) == 0 && x.judge.Late > 0:
		return []string{"the service acts after it has answered, but not through a store that the target file names, so that work was not ordered"}
	case ordered:
		return x.describeIdleConsumers()
	}
	for _, c := range x.bed.Target.Companions {
		out = append(out, "the companion "+c.Name+" works beside the requests, and the order of its statements was not explored")
	}
	if x.bed.Target.Effects() == 0 {
		return out
	}
	return append(out, "the service acts after it has answered (effects_within), and not every order of the statements that it sends then was explored.\n"+
		"The rows were read after each schedule, when the stated time was over")
}
