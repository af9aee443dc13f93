package testbed

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/provider/joblib"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target/habit"
)

// consumers is what a testbed knows of the processes that take the work of the service from a broker.
type consumers struct {
	started sync.Once    // see awaitSubscribers
	stuck   atomic.Int64 // see AwaitConsumers
}

// trackJobs prepares to find job libraries. Their scripts change data, so they never run in a store of the user.
func (b *Testbed) trackJobs() {
	if t := b.Target; !t.Running() && !t.HasRunningStore() {
		known := habit.Own[joblib.Memory](t)
		b.attached.Jobs = joblib.NewTracker(joblib.With(t.JobLibraries), t.Evidence.Executions, b.attached.Scripters, known)
	}
}

// OwnQueues is for the harness itself. It lists the queues from which the service has got messages that are not those
// of the test: it queues its own work there. The value says whether the consumers acknowledge each message, so that
// their work has a visible end.
func (b *Testbed) OwnQueues() map[string]bool {
	queues := map[string]bool{}
	for _, r := range b.attached.Routes() {
		if path, delivers := r.Path.(store.Deliverer); delivers {
			maps.Copy(queues, path.Delivered())
		}
	}
	delete(queues, b.Target.Message.Queue)
	return queues
}

// staysUp reports whether a fault of the stores spares one. A broker must go on delivering the messages of the test,
// or the consumer would never meet the outage of another store.
func (b *Testbed) staysUp(n *store.Named) bool {
	isBroker := func(n *store.Named) bool { _, is := n.Store.(store.Broker); return is }
	return b.Target.Consumes() && isBroker(n) && slices.ContainsFunc(b.attached.Routes(), func(r *store.Route) bool {
		return !isBroker(r.To) && !r.To.Driver.Service && partOf(r.To) == partOf(n) && r.Process > 0 && r.Link() != nil
	})
}

// FeedsItself reports whether the service queues its own work, and acknowledges all of it.
func (b *Testbed) FeedsItself() bool {
	acknowledged := slices.Collect(maps.Values(b.OwnQueues()))
	return (len(acknowledged) > 0 || len(b.attached.Jobs.Uses()) > 0) && !slices.Contains(acknowledged, false)
}

// Backlog counts the messages and the jobs that the service has queued for itself and has not settled.
func (b *Testbed) Backlog(ctx context.Context) (n int) {
	for _, broker := range store.Having[store.Broker](&b.attached) {
		own, _ := broker.Backlog(ctx) // a broker that is gone shows in the missing work
		n += own
	}
	return n + b.attached.Jobs.Backlog(ctx)
}

// Redeliver ends the time-outs of the brokers; see store.Broker.
func (b *Testbed) Redeliver(ctx context.Context) {
	for _, broker := range store.Having[store.Broker](&b.attached) {
		_ = broker.Redeliver(ctx) // the backlog shows a message that stays away
	}
}

// settlesWithin is how long consumers may take for one message, unless the target file gives them longer.
const settlesWithin = 30 * time.Second

// AwaitConsumers waits until the service has settled what it has queued for itself. It returns how many messages are
// left if the consumers make no progress. Later calls do not wait for these again.
func (b *Testbed) AwaitConsumers(ctx context.Context) (left int) {
	b.consumers.started.Do(func() { b.awaitSubscribers(ctx) })
	b.attached.Jobs.Find(ctx)
	least, progress := b.Backlog(ctx), time.Now()
	for left = least; left > int(b.consumers.stuck.Load()); left = b.Backlog(ctx) {
		if left < least {
			least, progress = left, time.Now()
		}
		if time.Since(progress) > max(settlesWithin, b.Target.Effects()) {
			break
		}
		select {
		case <-time.After(min(time.Millisecond+time.Since(progress)/4, 50*time.Millisecond)):
		case <-ctx.Done():
			return left
		}
	}
	b.consumers.stuck.Store(int64(left))
	return left
}

// awaitSubscribers gives the companions the time to reach their brokers. Nothing else says that a worker is ready, and
// a message counts as backlog only once its queue has had a consumer.
func (b *Testbed) awaitSubscribers(ctx context.Context) {
	const connectsWithin, subscribesWithin = 5 * time.Second, 250 * time.Millisecond
	connecting, cancel := context.WithTimeout(ctx, connectsWithin)
	defer cancel()
	for _, r := range b.attached.Routes() {
		if _, isBroker := r.To.Store.(store.Broker); !isBroker || r.Process >= 0 || r.Link() == nil {
			continue
		}
		if process.Poll(connecting, nil, func() bool { return r.Link().Count.Accepted.Load() > 0 }) != nil {
			continue // it may not use the broker
		}
		subscribing, cancel := context.WithTimeout(ctx, subscribesWithin)
		lister, lists := r.To.Store.(store.Lister)
		_ = process.Poll(subscribing, nil, func() bool { return lists && len(lister.Consumed(r.Process)) > 0 }) // it may only publish
		cancel()
	}
}
