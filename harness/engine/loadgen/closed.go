package loadgen

import (
	"context"
	"iter"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// job is one operation, or all operations of one group.
type job struct {
	op   history.Operation
	rest []history.Operation // the other members of its group
}

func (j *job) count() int64 { return 1 + int64(len(j.rest)) }

// groupOperations collects the members of each group into one job. They stand next to each other in the plan.
func groupOperations(ops iter.Seq[history.Operation]) iter.Seq[job] {
	return func(yield func(job) bool) {
		var held job
		for o := range ops {
			if held.op.ID != 0 && o.Group != 0 && o.Group == held.op.Group {
				held.rest = append(held.rest, o)
				continue
			}
			if held.op.ID != 0 && !yield(held) {
				return
			}
			held = job{op: o}
		}
		if held.op.ID != 0 {
			yield(held)
		}
	}
}

// queued limits the operations that wait, over all clients. A client whose own queue is full delays the others.
const queued = 1 << 15

// queueLength is how many jobs of a phase may wait for one client.
func queueLength(ph workload.Phase) int {
	members := 1
	if slices.ContainsFunc(workload.Shapes, func(s workload.Shape) bool { return s.Name == ph.Shape && s.Groups }) {
		members = max(1, ph.Duplicates)
	}
	return max(16, queued/ph.Clients/members)
}

// closedLoop lets every client run its operations one after another, and returns how many were started. Each client is one goroutine.
func (d *driver) closedLoop(ctx, more context.Context, phase int) int64 {
	clients := d.Plan.Phases[phase].Clients
	queues := make([]chan *job, clients)
	var started atomic.Int64
	var wg sync.WaitGroup
	room := min(int64(queueLength(d.Plan.Phases[phase])), d.Plan.Count(phase))
	for i := range queues {
		queue := make(chan *job, room)
		queues[i] = queue
		wg.Go(func() {
			c := &client{d: d}
			defer c.close()
			for j := range queue {
				if d.finished.await(more, j.op.After) != nil || over(ctx, more) {
					continue // the phase is over: empty the queue
				}
				started.Add(j.count())
				c.runAdmitted(ctx, more, j)
			}
		})
	}
	for j := range groupOperations(d.Plan.Operations(phase)) {
		select {
		case queues[j.op.Client%clients] <- &j:
			continue
		case <-more.Done():
		}
		break
	}
	for _, q := range queues {
		close(q)
	}
	wg.Wait()
	return started.Load()
}

// client has one sender for its own operations, and as many as its largest group has members.
type client struct {
	d       *driver
	senders []*sender
}

func (c *client) close() {
	for _, s := range c.senders {
		s.close()
	}
}

func (c *client) sender(i int) *sender {
	for len(c.senders) <= i {
		c.senders = append(c.senders, c.d.newSender())
	}
	return c.senders[i]
}

// run runs a job that was due at intended, and returns when all its operations have ended.
func (c *client) run(ctx, more context.Context, j *job, intended int64) {
	if c.d.isHeld(j) {
		c.runHeld(ctx, more, j.members())
		return
	}
	if len(j.rest) == 0 {
		c.sender(0).run(ctx, more, attemptPlan{op: &j.op, n: 1, intended: intended})
		return
	}
	c.together(ctx, more, j.members(), 0, func() {})
}

// runAdmitted is run for a closed loop, whose single operations a fault may admit one at a time.
func (c *client) runAdmitted(ctx, more context.Context, j *job) {
	d := c.d
	if d.Admit == nil || len(j.rest) > 0 || d.isHeld(j) {
		c.run(ctx, more, j, d.now())
		return
	}
	if ended, wanted := d.Admit(more, j.op.Phase, j.op.Route); wanted {
		succeeded, attempts := c.sender(0).run(ctx, more, attemptPlan{op: &j.op, n: 1, intended: d.now()})
		if ended(succeeded) && succeeded { // the success may hide a key that was left in progress
			d.open.add(j.op, attempts)
		}
		return
	}
	d.finished.set(j.op.ID)
	d.progress.add(1)
}

// together sends operations at one instant, on the client's senders from the given one on, and returns when all have ended. It calls ended for each.
func (c *client) together(ctx, more context.Context, members []history.Operation, from int, ended func()) {
	// Every member connects and prepares its request first. Then all are released.
	var ready, done sync.WaitGroup
	release := make(chan struct{})
	ready.Add(len(members))
	for i := range members {
		s := c.sender(from + i)
		done.Go(func() {
			defer ended()
			s.run(ctx, more, attemptPlan{op: &members[i], n: 1, intended: c.d.now(), release: release, ready: ready.Done})
		})
	}
	ready.Wait()
	close(release)
	done.Wait()
}
