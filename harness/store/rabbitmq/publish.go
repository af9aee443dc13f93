package rabbitmq

import "github.com/idemstorm/idemstorm/harness/store"

// transaction is what a channel has sent since its last commit or rollback.
type transaction struct {
	messages []store.Publication
	queues   []string // that get them
	settled  []settlement
}

// publish is the step of basic.publish.
func (ch *channel) publish(c *command) {
	h, f := ch.host, c.fields().skip(2)
	exchange, key, mandatory := f.short(), f.short(), f.bits().has(0)
	m, isControl := c.message(), false
	if h.locked(func() { isControl = h.exchange(exchange).carriesControl(m) }); isControl {
		ch.toBroker(c)
		return
	}
	if h.locked(func() { m.Queue = h.destination(exchange, key) }); exchange != "" {
		m.Key = key
		h.expectExchange(exchange)
	} else if mandatory {
		h.expectQueue(key)
	}
	ch.pass(ch.steps().Publish(m.Queue), func() bool {
		var published []store.Publication
		var queues []string
		h.locked(func() {
			if exchange != "" || !h.replyTo[key] {
				queues = h.route(exchange, key)
				published = append(published, h.recognise(m, c.publishing(), queues, key))
			}
		})
		if len(published) > 0 && published[0].Fate == store.Returned {
			c.args, queues = toNoQueue, nil
		}
		// The message counts from now: the broker takes it also if the connection ends before the answer.
		return ch.carryOut(c, func() {
			if ch.tx != nil {
				ch.tx.messages, ch.tx.queues = append(ch.tx.messages, published...), append(ch.tx.queues, queues...)
			} else {
				h.Add(published...)
				h.expect(queues...)
			}
		})
	})
}

// toNoQueue are arguments of basic.publish with which the broker confirms a message, and drops it.
var toNoQueue = make([]byte, 5)

// endTransaction is the step of tx.commit or tx.rollback.
func (ch *channel) endTransaction(c *command) {
	h, steps, done := ch.host, ch.steps(), make(chan struct{})
	if !steps.InTransaction { // the broker refuses it
		ch.toBroker(c)
		return
	}
	s, ended := steps.Abort(), &transaction{}
	if c.method == txCommit {
		s = steps.Commit()
	}
	certain := false
	ch.pass(s, func() bool {
		certain = ch.send(c, func() bool {
			if c.method == txCommit {
				ended = ch.tx
				h.Add(ended.messages...)
				h.expect(ended.queues...)
				ended.settled = ch.take(ended.settled)
			}
			ch.tx, ch.committing = &transaction{}, done
			return true
		}) && ch.await(done)
		return certain
	})
	ch.finish(ended.settled, certain)
}
