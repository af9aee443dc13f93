package rig

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/provider/joblib"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target"
)

// ownQueues implements explore.Queues.
type ownQueues struct {
	*Rig
	known []string // after the first requests
}

func (x ownQueues) IsOwn(queue string) bool {
	return !x.Bed.Target.Consumes() || slices.Contains(x.known, queue)
}

func (x ownQueues) Libraries() *joblib.Tracker { return x.Bed.Attached().Jobs }

func (x ownQueues) Redeliver(ctx context.Context) { x.Bed.Redeliver(ctx) }

// ForgetExited treats a process that has exited over a fault like a killed one, so the lease of its job ends too.
func (x ownQueues) ForgetExited() {
	for _, process := range x.Jobs.Processes() {
		if x.Aim == NoFaults || !process.IsChild() || process.Running() || process.HeldDown() {
			continue
		}
		for _, gated := range x.Gated {
			if gated.Name() == process.Name() {
				gated.Forget()
			}
		}
	}
}

// Backlog also starts consumers again that have exited over a fault, since their messages wait for them.
func (x ownQueues) Backlog(ctx context.Context) int {
	n := x.Bed.Backlog(ctx)
	if n > 0 && x.Aim != NoFaults {
		x.ForgetExited()
		_ = x.Keeper.Revive(ctx) // the next crash point reports a process that does not start
	}
	return n
}

// Subscription is a queue that a process consumes.
type Subscription struct {
	broker  store.Broker
	Process int
	queue   string
}

func (s Subscription) isActive() bool { return s.broker.Consumes(s.Process, s.queue) }

// followQueues waits for the work that the first requests have queued, and lets the stage tell its deliveries.
func (x *Rig) followQueues(ctx context.Context) {
	if x.Opts.explored != nil {
		x.Stage.AdoptTimer(x.Opts.explored.Stage)
	}
	x.Ops.Await(ctx, wait.Queues())
	if len(store.Having[store.Broker](x.Bed.Attached())) > 0 || x.Bed.FeedsItself() {
		x.Stage.FollowQueues(ownQueues{x, slices.Collect(maps.Keys(x.Bed.OwnQueues()))})
	}
}

// hasQueuesOf reports whether the service has the queues that another stage has found. It may make their names up anew.
func (x *Rig) hasQueuesOf(other *explore.Stage) bool {
	own := x.Bed.OwnQueues()
	return !slices.ContainsFunc(other.Jobs(), func(job *explore.Job) bool {
		_, has := own[job.Queue]
		return job.Consumes && !has
	})
}

// findSubscriptions notes who consumes the queues of the jobs. A process gets some time to do as the others of its kind.
func (x *Rig) findSubscriptions(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, AnsweredWithin)
	defer cancel()
	x.Subscriptions = nil
	for _, job := range x.Stage.Jobs() {
		for _, number := range slices.Sorted(maps.Keys(x.Gated)) {
			if !job.Consumes || x.Gated[number].Kind() != job.Kind {
				continue
			}
			_ = process.Poll(ctx, nil, func() bool { // one that never consumes is left out
				for _, broker := range store.Having[store.Broker](x.Bed.Attached()) {
					if s := (Subscription{broker, number, job.Queue}); s.isActive() {
						x.Subscriptions = append(x.Subscriptions, s)
						return true
					}
				}
				return false
			})
		}
	}
}

// consumersOf lists the subscriptions to the queue of a job.
func (x *system) consumersOf(job *explore.Job) []Subscription {
	return slices.DeleteFunc(slices.Clone(x.Subscriptions), func(s Subscription) bool { return s.queue != job.Queue })
}

// WhyNoOverlap says why two processes cannot get the message of a job at once; "" if they can.
func (x *system) WhyNoOverlap(job *explore.Job) string {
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

// Overlap has the broker give the message that waits for a job to a second process as well.
func (x *system) Overlap(job *explore.Job) error {
	delivery, first := x.Stage.HeldDelivery(job)
	for _, s := range x.consumersOf(job) {
		repeater, can := s.broker.(store.Repeater)
		if can && delivery != nil && x.Gated[s.Process] != first && s.isActive() && repeater.Repeat(delivery, s.Process) {
			return nil
		}
	}
	return fmt.Errorf("%w: %s", explore.ErrNoCycle, job.Entry)
}

// ProcessAt returns a process by the number of its paths.
func (x *system) ProcessAt(number int) *target.Replica {
	if number < 0 {
		return x.Bed.Companions[-1-number]
	}
	return x.Bed.Replicas[number-1]
}
