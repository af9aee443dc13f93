package exploration

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/base/process"
	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/engine/wait"
	"github.com/idemstorm/idemstorm/harness/internal/provider/joblib"
	"github.com/idemstorm/idemstorm/harness/internal/store"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// ownQueues implements explore.Queues.
type ownQueues struct {
	*rig
	known []string // after the first requests
}

func (x ownQueues) IsOwn(queue string) bool {
	return !x.bed.Target.Consumes() || slices.Contains(x.known, queue)
}

func (x ownQueues) Libraries() *joblib.Tracker { return x.bed.Attached().Jobs }

func (x ownQueues) Redeliver(ctx context.Context) { x.bed.Redeliver(ctx) }

// ForgetExited treats a process that has exited over a fault like a killed one, so the lease of its job ends too.
func (x ownQueues) ForgetExited() {
	for _, process := range x.jobs.Processes() {
		if x.aim == noFaults || !process.IsChild() || process.Running() {
			continue
		}
		for _, gated := range x.gated {
			if gated.Name() == process.Name() {
				gated.Forget()
			}
		}
	}
}

// Backlog also starts consumers again that have exited over a fault, since their messages wait for them.
func (x ownQueues) Backlog(ctx context.Context) int {
	n := x.bed.Backlog(ctx)
	if n > 0 && x.aim != noFaults {
		x.ForgetExited()
		_ = x.keeper.Revive(ctx) // the next crash point reports a process that does not start
	}
	return n
}

// subscription is a queue that a process consumes.
type subscription struct {
	broker  store.Broker
	process int
	queue   string
}

func (s subscription) isActive() bool { return s.broker.Consumes(s.process, s.queue) }

// followQueues waits for the work that the first requests have queued, and lets the stage tell its deliveries.
func (x *Exploration) followQueues(ctx context.Context) {
	if x.opts.explored != nil {
		x.stage.AdoptTimer(x.opts.explored.Stage)
	}
	x.ops.Await(ctx, wait.Queues())
	if len(store.Having[store.Broker](x.bed.Attached())) > 0 || x.bed.FeedsItself() {
		x.stage.FollowQueues(ownQueues{x.rig, slices.Collect(maps.Keys(x.bed.OwnQueues()))})
	}
}

// hasQueuesOf reports whether the service has the queues that another stage has found. It may make their names up anew.
func (x *Exploration) hasQueuesOf(other *explore.Stage) bool {
	own := x.bed.OwnQueues()
	return !slices.ContainsFunc(other.Jobs(), func(job *explore.Job) bool {
		_, has := own[job.Queue]
		return job.Consumes && !has
	})
}

// findSubscriptions notes who consumes the queues of the jobs. A process gets some time to do as the others of its kind.
func (x *Exploration) findSubscriptions(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, answeredWithin)
	defer cancel()
	x.subscriptions = nil
	for _, job := range x.stage.Jobs() {
		for _, number := range slices.Sorted(maps.Keys(x.gated)) {
			if !job.Consumes || x.gated[number].Kind() != job.Kind {
				continue
			}
			_ = process.Poll(ctx, nil, func() bool { // one that never consumes is left out
				for _, broker := range store.Having[store.Broker](x.bed.Attached()) {
					if s := (subscription{broker, number, job.Queue}); s.isActive() {
						x.subscriptions = append(x.subscriptions, s)
						return true
					}
				}
				return false
			})
		}
	}
}

// consumersOf lists the subscriptions to the queue of a job.
func (x *system) consumersOf(job *explore.Job) []subscription {
	return slices.DeleteFunc(slices.Clone(x.subscriptions), func(s subscription) bool { return s.queue != job.Queue })
}

// whyNoOverlap says why two processes cannot get the message of a job at once; "" if they can.
func (x *system) whyNoOverlap(job *explore.Job) string {
	consumers := x.consumersOf(job)
	if len(consumers) < 2 {
		return "the target file has one (replicas)"
	}
	if _, can := consumers[0].broker.(store.Repeater); !can {
		return "this cannot be caused with its broker"
	}
	if !job.Saves {
		return "it changes no store that Idemstorm follows"
	}
	return ""
}

// overlap has the broker give the message that waits for a job to a second process as well.
func (x *system) overlap(job *explore.Job) error {
	delivery, first := x.stage.HeldDelivery(job)
	for _, s := range x.consumersOf(job) {
		repeater, can := s.broker.(store.Repeater)
		if can && delivery != nil && x.gated[s.process] != first && s.isActive() && repeater.Repeat(delivery, s.process) {
			return nil
		}
	}
	return fmt.Errorf("%w: %s", explore.ErrNoCycle, job.Entry)
}

// processAt returns a process by the number of its paths.
func (x *system) processAt(number int) *target.Replica {
	if number < 0 {
		return x.bed.Companions[-1-number]
	}
	return x.bed.Replicas[number-1]
}

// lostBroker reports whether a connection to a broker was cut since the last call. A process that only publishes
// shows by nothing but a request that it has connected again.
func (x *crashRun) lostBroker() bool {
	before := x.brokerCuts
	x.brokerCuts = 0
	for _, r := range x.bed.Attached().Routes() {
		consumes := slices.ContainsFunc(x.subscriptions, func(s subscription) bool { return s.process == r.Process })
		if _, isBroker := r.To.Store.(store.Broker); isBroker && r.Process > 0 && !consumes && r.Link() != nil {
			x.brokerCuts += r.Link().Count.Reset.Load()
		}
	}
	return len(x.subscriptions) > 0 && x.brokerCuts > before
}
