package rabbitmq

import (
	"encoding/binary"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/broker"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// delivery is a message that the broker has given to a channel, or is asked to.
type delivery struct {
	tag       uint64
	queue     string
	key       string // routing key
	message   store.Message
	automatic bool             // acknowledgement
	consumer  *consumer        // nil for a basic.get of the client
	test      *broker.Delivery // nil unless it is a message of the test

	step     *step.Step // that delivers it, once it has begun
	exchange string
	content  []byte // see command
}

// get passes a basic.get on. If a message of the test waits for the process, it asks for that one.
func (ch *channel) get(c *command) {
	f := c.fields().skip(2)
	d := &delivery{queue: ch.named(f.short()), automatic: f.bits().has(0)}
	ch.host.expectQueue(d.queue)
	ch.send(c, func() bool {
		ch.polled[d.queue], ch.host.queue(d.queue).consumed = true, true
		if i := slices.IndexFunc(ch.openOffers(), func(o *broker.Delivery) bool { return o.Queue == d.queue }); i >= 0 {
			*c = *ch.fetch(d, i)
		}
		ch.gets = append(ch.gets, d)
		return true
	})
}

// receive takes a message from the broker, or the answer that there is none.
func (ch *channel) receive(c *command) {
	h, f := ch.host, c.fields()
	h.mu.Lock()
	defer h.mu.Unlock()
	var d *delivery
	if c.method != basicDeliver {
		d = shift(&ch.gets)
	} else {
		d = ch.deliveryTo(f.short())
	}
	switch {
	case d == nil: // the channel has been closed
		return
	case c.method == basicGetEmpty:
		if d.test != nil {
			ch.fetchLater(d)
		}
		if d.consumer == nil {
			ch.inTurn(func() { ch.toOpenChannel(c) })
		}
		return
	}
	d.tag = f.number(8)
	again := f.bits()
	d.exchange, d.key, d.message, d.content = f.short(), f.short(), c.message(), c.content
	if d.test == nil && h.exchange(d.exchange).carriesControl(d.message) {
		ch.inTurn(func() { ch.toOpenChannel(c) })
		return
	}
	if d.test == nil {
		h.arrived(d.queue)
	} else {
		d.exchange, d.key = h.envelope(d.queue, d.test.Key)
		if of := h.originals[d.test.Operation]; of != nil {
			delete(h.originals, d.test.Operation)
			again, d.exchange, d.key, d.message, c.content = 1, of.exchange, of.key, of.message, onChannel(of.content, ch.number)
		}
		args := appendShort(appendShort(append(binary.BigEndian.AppendUint64(nil, d.tag), byte(again)), d.exchange), d.key)
		if d.consumer == nil {
			c.args = append(args, f.rest...)
		} else {
			c.method, c.args = basicDeliver, append(appendShort(nil, d.consumer.tag), args...)
		}
	}
	ch.unsettled = append(ch.unsettled, d)
	ch.inTurn(func() { ch.deliver(c, d, again.has(0)) })
}

// deliveryTo begins a delivery to the consumer with a tag. The caller holds host.mu.
func (ch *channel) deliveryTo(tag string) *delivery {
	if !ch.isOpen() {
		return nil
	}
	for _, c := range slices.Backward(slices.Concat(ch.starting, ch.consumers)) {
		if c.tag == tag {
			return &delivery{queue: c.queue, automatic: c.automatic, consumer: c}
		}
	}
	return &delivery{}
}

// inTurn runs a function after those that were given before. The caller holds host.mu.
func (ch *channel) inTurn(do func()) {
	if ch.outgoing = append(ch.outgoing, do); len(ch.outgoing) > 1 {
		return
	}
	ch.tasks.Go(func() {
		for do != nil {
			do()
			ch.host.locked(func() {
				if shift(&ch.outgoing); len(ch.outgoing) > 0 {
					do = ch.outgoing[0]
				} else {
					do = nil
				}
			})
		}
	})
}

// deliver is the step that gives a message to the client.
func (ch *channel) deliver(c *command, d *delivery, again bool) {
	if ch.ctx.Err() != nil {
		return
	}
	s := ch.steps().Deliver(ch.host.shown(d.queue), again)
	if d.automatic {
		s = ch.steps().DeliverAcknowledged(ch.host.shown(d.queue))
	}
	ch.host.locked(func() { d.step = s })
	switch {
	case ch.Pass(ch.ctx, s, func() error { return nil }):
		ch.toOpenChannel(c)
	case ch.ctx.Err() == nil:
		ch.conn.End(wire.ByReset)
	}
	if d.automatic {
		settled := []settlement{{d, store.Acknowledged}}
		ch.host.locked(func() { settled = ch.take(settled) })
		ch.finish(settled, true)
	}
}

// settlement is what the client has decided about a delivery.
type settlement struct {
	*delivery
	fate store.Fate
}

// acknowledge is the step of basic.ack, basic.nack, basic.reject and basic.recover. It may cover several deliveries.
func (ch *channel) acknowledge(c *command) {
	f := c.fields()
	tag, is := f.number(8), f.bits()
	several, fate := is.has(0) && c.method != basicReject, store.Discarded
	switch {
	case c.method == basicAck:
		fate = store.Acknowledged
	case c.method == basicRecover:
		tag, several, fate = 0, true, store.Returned
	case c.method == basicNack && is.has(1), c.method == basicReject && is.has(0):
		fate = store.Returned
	}
	var covered, taken []settlement
	ch.host.locked(func() {
		for _, d := range ch.unsettled {
			if !d.automatic && (d.tag == tag || several && (tag == 0 || d.tag < tag)) {
				covered = append(covered, settlement{d, fate})
			}
		}
	})
	if len(covered) == 0 { // the broker closes the channel for a tag that it does not know
		ch.toBroker(c)
		return
	}
	queue := ch.host.shown(covered[len(covered)-1].queue)
	s := ch.steps().Acknowledge(queue)
	if fate != store.Acknowledged {
		s = ch.steps().Reject(queue, fate == store.Returned)
	}
	certain := false
	ch.pass(s, func() bool {
		certain = ch.carryOut(c, func() {
			if ch.tx != nil && c.method != basicRecover {
				ch.tx.settled = append(ch.tx.settled, covered...)
			} else {
				taken = ch.take(covered)
			}
		})
		return certain
	})
	ch.finish(taken, certain)
}

// take returns the deliveries that are still unsettled, as the broker gets their settlement. From then on, the end of
// the channel does not lose them. finish must follow. The caller holds host.mu.
func (ch *channel) take(all []settlement) (taken []settlement) {
	for _, s := range all {
		if i := slices.Index(ch.unsettled, s.delivery); i >= 0 {
			ch.unsettled, taken = slices.Delete(ch.unsettled, i, i+1), append(taken, s)
			ch.host.follow(s)
		}
	}
	ch.host.settling = append(ch.host.settling, taken...)
	return taken
}

// finish ends deliveries after the step that has settled them. certain says that the broker has answered.
func (ch *channel) finish(taken []settlement, certain bool) {
	ch.host.locked(func() {
		for _, s := range taken {
			ch.host.conclude(s, certain)
		}
	})
	ch.offerMore()
}

// conclude is finish for one delivery, unless Revoke has done that. The caller holds mu.
func (h *host) conclude(s settlement, certain bool) {
	i := slices.Index(h.settling, s)
	if i < 0 {
		return
	}
	if h.settling = slices.Delete(h.settling, i, i+1); s.test != nil && !certain {
		s.test.Handle.(*shelf).offered = time.Time{} // the message may still be there, so the shelf must get no other
	}
	h.report(s)
}

// follow notes where the broker moves a message that is settled. The caller holds mu.
func (h *host) follow(s settlement) {
	switch {
	case s.fate == store.Discarded && h.returnRejected(s.delivery):
	case s.fate == store.Discarded:
		to := h.deadLetters(s.queue, s.key)
		for _, queue := range to {
			h.AddDeadLetter(queue, s.message)
		}
		h.expect(to...)
	case s.fate != store.Acknowledged && s.test == nil:
		h.expect(s.queue)
	}
}

// report tells the test what has become of its message. The caller holds mu.
func (h *host) report(s settlement) {
	if s.test == nil {
		return
	}
	to, on := "", s.test.Handle.(*shelf)
	if queues := h.deadLetters(s.queue, s.key); s.fate == store.Discarded && len(queues) > 0 && on.rejected == nil {
		s.fate, to = store.DeadLettered, queues[0]
	}
	if s.test.Settle(s.fate, to) && s.fate != store.Returned && s.fate != store.Lost {
		h.spare[on.kind] = append(h.spare[on.kind], on)
	}
}

// settle ends a delivery without a step. The caller holds mu.
func (h *host) settle(d *delivery, fate store.Fate) {
	if d.automatic {
		fate = store.Acknowledged
	}
	h.follow(settlement{d, fate})
	h.report(settlement{d, fate})
}
