package broker

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/store/step/durable"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// Steps describes the steps of one connection. All other traffic, such as heartbeats and empty polls, is no step.
type Steps struct {
	Store schedule.Store // the name of the driver
	Conn  uint64
	// InTransaction says that publishing and acknowledging take effect only with a Commit.
	InTransaction bool
}

// Publish is the step that publishes one or several messages.
func (c Steps) Publish(queue string) *step.Step {
	adds := schedule.Footprint{Uses: []schedule.Use{{Of: c.object(queue), As: schedule.Inserts}}}
	return at(queue, c.write(step.Publishes, "PUBLISH to "+queue, adds.Union(adds.End())))
}

// Deliver is the step that gives a message to the process. again says that it was delivered before.
func (c Steps) Deliver(queue string, again bool) *step.Step {
	s := at(queue, c.step(step.Delivers, "DELIVER from "+queue, c.own(queue)))
	if s.Redelivered = again; again {
		s.Text += " (redelivered)"
	}
	return s
}

// DeliverAcknowledged is Deliver to a consumer with automatic acknowledgement: the broker forgets the message at once.
func (c Steps) DeliverAcknowledged(queue string) *step.Step {
	s := at(queue, c.step(step.Delivers, "DELIVER from "+queue+" (acknowledged automatically)", c.own(queue)))
	s.Writes = true
	return s
}

// Acknowledge is the step that acknowledges messages, deletes them, or commits their offsets.
func (c Steps) Acknowledge(queue string) *step.Step {
	return at(queue, c.write(step.Acknowledges, "ACK to "+queue, c.own(queue)))
}

// Reject is the step that refuses a message. requeue says that it is to be delivered again.
func (c Steps) Reject(queue string, requeue bool) *step.Step {
	if requeue {
		return at(queue, c.step(step.Rejects, "REQUEUE to "+queue, c.own(queue)))
	}
	return at(queue, c.write(step.Rejects, "REJECT to "+queue, c.own(queue)))
}

// Commit is the step that commits a transaction of the broker.
func (c Steps) Commit() *step.Step { return c.step("", "COMMIT messages", c.own("")) }

// Abort is the step that undoes a transaction of the broker.
func (c Steps) Abort() *step.Step { return c.step("", aborts, c.own("")) }

const aborts = "ROLLBACK messages"

func at(queue string, s *step.Step) *step.Step {
	s.Queue = queue
	return s
}

func (c Steps) object(queue string) string { return string(c.Store) + " " + queue }

// own is the footprint of a step that concerns only the messages which its process holds. It commutes with all others.
func (c Steps) own(queue string) schedule.Footprint {
	return schedule.Footprint{Uses: []schedule.Use{{Of: c.object(queue)}}}
}

func (c Steps) step(role step.Role, text string, f schedule.Footprint) *step.Step {
	return &step.Step{Store: c.Store, Conn: c.Conn, Role: role, Text: text, Form: text, Footprint: f}
}

func (c Steps) write(role step.Role, text string, f schedule.Footprint) *step.Step {
	s := c.step(role, text, f)
	s.Writes, s.InTransaction = true, c.InTransaction
	return s
}

// Gate takes the steps of one process to its controller. It has the method SetController of store.Path. The zero value
// lets every step pass.
type Gate struct {
	controller atomic.Pointer[step.Controller]
	delivered  sync.Map // see Delivered
}

// Delivered implements store.Deliverer.
func (g *Gate) Delivered() map[string]bool {
	queues := map[string]bool{}
	for queue, acknowledged := range g.delivered.Range {
		queues[queue.(string)] = acknowledged.(bool)
	}
	return queues
}

// SetController implements store.Path.
func (g *Gate) SetController(c step.Controller) error {
	g.controller.Store(&c)
	return nil
}

// Pass holds a step until the controller has decided, and calls do if the step is to take effect. do gives the step to
// the broker and waits until it has taken effect there, but does not yet answer the process. For a delivery it only
// prepares: the driver sends the message after Pass. ctx ends when the connection is gone.
//
// If Pass returns true, the driver answers the process. Otherwise it cuts the connection. If do fails, the step is lost.
func (g *Gate) Pass(ctx context.Context, s *step.Step, do func() error) bool {
	if s.Role == step.Delivers {
		g.delivered.Store(s.Queue, !s.Writes)
	}
	c := g.controller.Load()
	if c == nil || *c == nil {
		return do() == nil
	}
	end, done := carryOut(ctx, (*c).Decide(ctx, s), do)
	o := step.Outcome{End: end, Wrote: done && s.Writes, After: durable.Committed}
	switch {
	case !done, s.Form == aborts, s.InTransaction && end != wire.Answered:
		o.After = durable.Undone
	case s.InTransaction, s.Role == step.Delivers && !s.Writes: // an acknowledgement must follow
		o.After = durable.Open
	}
	(*c).Ended(s, o)
	return end == wire.Answered
}

// carryOut follows a decision. Brokers have no errors to inject, so Fail cuts the connection, too.
func carryOut(ctx context.Context, a wire.Action, do func() error) (end wire.End, done bool) {
	if a.Delay > 0 {
		select {
		case <-time.After(a.Delay):
		case <-ctx.Done():
		}
	}
	switch {
	case ctx.Err() != nil, a.Verb == wire.CutBefore, a.Verb == wire.Fail:
		return wire.Unsent, false
	case do() != nil:
		return wire.Lost, false
	case a.Verb == wire.CutAfter:
		return wire.Withheld, true
	case a.Verb == wire.CutInFlight:
		return wire.InFlight, true
	}
	return wire.Answered, true
}
