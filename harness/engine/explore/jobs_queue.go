package explore

import (
	"context"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/store/step"
)

// A service may queue its own work in a broker. Its consumer is then a job whose cycle begins with a delivery and ends
// with an acknowledgement, and the broker knows whether work is left. So no clock decides any of these.

// Queues is for the harness itself. It is what the stage asks of the brokers.
type Queues interface {
	// IsOwn reports whether the service feeds a queue. The messages of any other are the requests of the test.
	IsOwn(queue string) bool
	// Backlog counts the messages in such queues that are not settled.
	Backlog(context.Context) int
	// Redeliver lets the messages come again that consumers have left unsettled.
	Redeliver(context.Context)
}

// FollowQueues is for the harness itself. It precedes FindJobs and AdoptJobs.
func (s *Stage) FollowQueues(q Queues) {
	s.jobs.locked(func() { s.jobs.brokers = q })
	if with, can := q.(withLibraries); can && len(with.Libraries().Uses()) > 0 {
		s.jobs.libraries.Store(with.Libraries())
	}
}

// settlesWithin is how long a consumer may send nothing before it settles its message, and how long a message may
// take to come.
const settlesWithin = 20 * time.Second

// awaitsDelivery reports whether the first message of a schedule is still to reach its consumer. It waits for no other
// actor, and for no job that can be paused, but its client may be connecting again. The caller holds r.mu.
func (r *scheduleRun) awaitsDelivery(actor int) bool {
	return r.stage.opts.Consumer && actor == 0 && r.actors[0].steps == 0 && time.Since(r.c.Began) < settlesWithin
}

// ownMessage returns the step that delivers or settles a message of the service; nil for any other. The caller holds mu.
func (j *jobs) ownMessage(s sighting) *step.Step {
	m, _ := s.raw.(*step.Step)
	if m == nil || m.Role == "" || m.Role == step.Publishes || j.brokers == nil || !j.brokers.IsOwn(m.Queue) {
		return nil
	}
	return m
}

// isDelivery reports whether a step gives a message to a process.
func (s sighting) isDelivery() bool {
	m, _ := s.raw.(*step.Step)
	return m != nil && m.Role == step.Delivers
}

func (s sighting) isRedelivery() bool { return s.isDelivery() && s.raw.(*step.Step).Redelivered }

// assignMessage is assign for such a step. It shares its connection with the requests, and never belongs to one.
func (j *jobs) assignMessage(p *Process, s sighting, m *step.Step) (*ownership, *parked) {
	now := time.Now()
	o := &ownership{began: now, known: true}
	p.seen, j.underWay[s.raw] = now, passage{s, p, o}
	j.notify()
	switch {
	case j.recording || !j.ordered:
	case m.Role != step.Delivers:
		o.cycle = p.cycle
	case j.paused:
		return o, j.addParked(p, s, o)
	default:
		p.cycle = newCycle(nil, s.form)
		o.cycle = p.cycle
	}
	o.cycle.enter(j, now, s)
	return o, nil
}

// noteMessage notes the end of such a step. The caller holds mu.
func (j *jobs) noteMessage(c *cycle, m *step.Step, e step.Ending) {
	j.dirty, j.abandoned = true, j.abandoned || e.Failed
	if c != nil {
		c.unsettled, c.settled = m.Role == step.Delivers && e.Open, m.Role != step.Delivers
	}
}

// awaitsSettlement reports whether a cycle is certain to go on. After an error, or once the broker has given a message
// to another consumer, the acknowledgement may never come. The caller holds mu.
func (j *jobs) awaitsSettlement(c *cycle) bool {
	return c.unsettled && !c.troubled && !slices.ContainsFunc(j.parked, func(w *parked) bool {
		return w.form == c.entry && w.isRedelivery() && w.owner.began.After(c.began)
	})
}

// backlog counts the messages that the service has still to settle. The caller does not hold mu.
func (j *jobs) backlog(ctx context.Context) int {
	var brokers Queues
	if j.locked(func() { brokers = j.brokers }); brokers == nil {
		return 0
	}
	return brokers.Backlog(ctx)
}

// awaitMessage waits a moment for a message that is still to be delivered. It returns false if none is, or if none
// has come for too long after some time.
func (j *jobs) awaitMessage(ctx context.Context, since time.Time) bool {
	const moment = 10 * time.Millisecond
	if ctx.Err() != nil || time.Since(since) > max(settlesWithin, j.within) || j.backlog(ctx) == 0 {
		return false
	}
	if !j.await(ctx, moment, j.holdsDelivery) && j.forgetAbandoned() {
		j.brokers.Redeliver(ctx)
		j.libraries.Load().Release(ctx)
	}
	return true
}

// forgetAbandoned reports once that a consumer has left a message unsettled.
func (j *jobs) forgetAbandoned() (was bool) {
	j.locked(func() { was, j.abandoned = j.abandoned, false })
	return was
}

// holdsDelivery needs mu.
func (j *jobs) holdsDelivery() bool {
	return slices.ContainsFunc(j.parked, func(w *parked) bool { return w.isDelivery() })
}

// OnlyConsumes reports whether all background work begins with a delivery or a job of a library. Once the backlog is empty, none is left.
func (s *Stage) OnlyConsumes() (only bool) {
	j := &s.jobs
	j.locked(func() {
		only = len(j.all) > 0 && j.tail == 0 && !slices.ContainsFunc(j.all, func(job *Job) bool { return job.Queue == "" })
	})
	return only
}

// HeldDelivery is for the harness itself. It returns a delivery that waits to begin a cycle of a job; nil for none.
func (s *Stage) HeldDelivery(job *Job) (delivery *step.Step, to *Process) {
	j := &s.jobs
	j.locked(func() {
		if found := j.waiting(job, nil); len(found) > 0 && found[0].isDelivery() {
			delivery, to = found[0].raw.(*step.Step), found[0].process
		}
	})
	return delivery, to
}
