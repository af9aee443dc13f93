package rabbitmq

import (
	"cmp"
	"slices"

	amqp "github.com/rabbitmq/amqp091-go"
)

// declare follows a command that changes queues, exchanges or bindings, before the broker gets it.
func (ch *channel) declare(c *command) {
	h, f := ch.host, c.fields().skip(2)
	name := f.short()
	switch c.method {
	case queueDeclare:
		flags := f.rest
		switch is := f.bits(); {
		case name == "" || len(flags) == 0: // the answer has the name
		case is.has(0): // passive
			h.expectQueue(name)
		default:
			if !h.adoptQueue(name, f.table(), is.has(2)) {
				flags[0] |= 1
			}
		}
	case exchangeDeclare:
		kind, flags := f.short(), f.rest
		if is := f.bits(); is.has(0) {
			h.expectExchange(name)
		} else if len(flags) > 0 && !h.adoptExchange(name, kind, is.has(1)) {
			flags[0] |= 1
		}
	case queueBind, exchangeBind:
		b := binding{to: name, from: f.short(), key: f.short(), toExchange: c.method == exchangeBind}
		if h.expectExchange(b.from); b.toExchange {
			h.expectExchange(b.to)
		} else {
			b.to = ch.named(name)
			h.expectQueue(b.to)
		}
		h.locked(func() { h.bind(b) })
	case queueUnbind:
		gone := binding{to: ch.named(name), from: f.short(), key: f.short()}
		h.locked(func() { h.unbind(func(b binding) bool { return b == gone }) })
	case queueDelete:
		name = ch.named(name)
		h.locked(func() {
			delete(h.queues, name)
			h.unbind(func(b binding) bool { return b.to == name && !b.toExchange })
		})
	case exchangeDelete:
		h.locked(func() {
			delete(h.exchanges, name)
			h.unbind(func(b binding) bool { return b.from == name || b.to == name && b.toExchange })
		})
	}
}

// named returns the queue that a command means: without a name, the one that the channel has declared last.
func (ch *channel) named(queue string) (name string) {
	ch.host.locked(func() { name = cmp.Or(queue, ch.lastQueue) })
	return name
}

func (h *host) locked(do func()) {
	h.mu.Lock()
	defer h.mu.Unlock()
	do()
}

// The functions below ignore errors of the broker: the service's own command then gets the same one.

// expectQueue makes a queue that the service uses without declaring it. In production, another program has done that.
func (h *host) expectQueue(name string) {
	h.supplying.Lock()
	defer h.supplying.Unlock()
	var q *queue
	var missing bool
	h.locked(func() { q, missing = h.queue(name), h.queue(name).origin == unknown })
	if missing && h.isOurs() && generated(name) == "" && name != "" && h.control.declare(name, nil) == nil {
		h.locked(func() { q.origin = supplied })
	}
}

// expectExchange is expectQueue for an exchange. A topic exchange also routes as a direct one does.
func (h *host) expectExchange(name string) {
	h.supplying.Lock()
	defer h.supplying.Unlock()
	var e *exchange
	var missing bool
	h.locked(func() { e, missing = h.exchange(name), h.exchange(name).origin == unknown })
	create := func(ch *amqp.Channel) error { return ch.ExchangeDeclare(name, "topic", true, false, false, false, nil) }
	if missing && h.isOurs() && h.control.do(create) == nil {
		h.locked(func() { *e = exchange{kind: "topic", origin: supplied} })
	}
}

// adoptQueue notes a declaration. The broker would refuse one that differs from a supplied queue, so that queue is
// deleted. If it is in use, adoptQueue returns false, and the declaration must be passive.
func (h *host) adoptQueue(name string, args map[string]any, exclusive bool) bool {
	h.supplying.Lock()
	defer h.supplying.Unlock()
	var q *queue
	var inTheWay, bound bool
	h.locked(func() {
		q = h.queue(name)
		q.args, q.exclusive, inTheWay = args, exclusive, q.origin == supplied
		bound = slices.ContainsFunc(h.bindings, func(b binding) bool { return b.to == name && !b.toExchange })
	})
	remove := func(ch *amqp.Channel) error {
		_, err := ch.QueueDelete(name, true, true, false)
		return err
	}
	if inTheWay && (bound || h.control.do(remove) != nil) {
		return false
	}
	h.locked(func() { q.origin = declared })
	return true
}

// adoptExchange is adoptQueue for an exchange.
func (h *host) adoptExchange(name, kind string, durable bool) bool {
	h.supplying.Lock()
	defer h.supplying.Unlock()
	var e *exchange
	var inTheWay bool
	h.locked(func() { e, inTheWay = h.exchange(name), h.exchange(name).origin == supplied })
	if inTheWay && h.control.do(func(ch *amqp.Channel) error { return ch.ExchangeDelete(name, true, false) }) != nil {
		return false
	}
	h.locked(func() { e.kind, e.origin, e.transient = kind, declared, !durable })
	return true
}
