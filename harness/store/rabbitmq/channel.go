package rabbitmq

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/broker"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// channel is one channel of a session. host.mu guards its state.
type channel struct {
	*session
	number uint16
	ctx    context.Context // ends with the channel or the client
	cancel context.CancelFunc
	closed chan struct{}

	lastQueue     string
	prefetch      int         // for each new consumer; 0 for no limit
	prefetchInAll int         // for the channel
	starting      []*consumer // wait for basic.consume-ok
	consumers     []*consumer
	polled        map[string]bool // queues that it has asked with basic.get
	gets          []*delivery     // asked for with basic.get, and not yet answered
	unsettled     []*delivery
	outgoing      []func() // deliveries, and what must not overtake them; the first one runs

	flows      []chan struct{} // wait for channel.flow-ok; nil for one of the client
	tx         *transaction    // nil unless it has selected transactions
	committing chan struct{}   // closed by the end of a transaction; the broker takes no command before

	withholding bool       // session.down guards this and the next
	withheld    []*command // answers to a step that has not ended
}

// consumer is a subscription to a queue.
type consumer struct {
	tag, queue string
	automatic  bool // acknowledgement
	prefetch   int
	canceled   bool
}

func (s *session) openChannel(number uint16) {
	ch := &channel{session: s, number: number, closed: make(chan struct{}), polled: map[string]bool{}}
	ch.ctx, ch.cancel = context.WithCancel(s.ctx)
	s.host.locked(func() {
		if twice := s.channels[number]; twice != nil { // the broker ends the connection
			twice.close()
		}
		s.channels[number] = ch
	})
}

// isOpen needs host.mu.
func (ch *channel) isOpen() bool { return ch.channels[ch.number] == ch }

// close ends the channel, for which the broker takes back all that is unsettled. The caller holds host.mu.
func (ch *channel) close() {
	if !ch.isOpen() {
		return
	}
	delete(ch.channels, ch.number)
	ch.cancel()
	close(ch.closed)
	for _, d := range ch.gets {
		if d.test != nil {
			d.test.Settle(store.Lost, "")
		}
	}
	for _, d := range ch.unsettled {
		ch.host.settle(d, store.Lost)
	}
	ch.gets, ch.unsettled = nil, nil
}

// fromClient passes a command on, and returns when the next one may follow.
func (ch *channel) fromClient(c *command) {
	h, f := ch.host, c.fields()
	switch c.method {
	case basicPublish:
		ch.publish(c)
		return
	case basicAck, basicNack, basicReject, basicRecover:
		ch.acknowledge(c)
		return
	case txCommit, txRollback:
		ch.endTransaction(c)
		return
	case basicGet:
		ch.get(c)
		return
	case channelFlow:
		ch.send(c, func() bool { ch.flows = append(ch.flows, nil); return true })
		return
	case queueDeclare, queueBind, queueUnbind, queueDelete, exchangeDeclare, exchangeBind, exchangeDelete:
		ch.declare(c)
	case basicConsume:
		ch.consume(c)
		return
	case basicCancel:
		h.locked(func() { ch.cancelConsumer(f.short()) })
	case basicQos:
		count := int(f.skip(4).number(2))
		h.locked(func() {
			if f.bits().has(0) {
				ch.prefetchInAll = count
			} else {
				ch.prefetch = count
			}
		})
		ch.offerMore()
	case txSelect:
		h.locked(func() {
			if ch.tx == nil {
				ch.tx = &transaction{}
			}
		})
	case channelClose:
		h.locked(ch.close)
	}
	ch.toBroker(c)
}

// send writes a command if the channel is open and note returns true. note holds host.mu, and its calls have the order
// of the commands, and so of their answers.
func (ch *channel) send(c *command, note func() bool) (sent bool) {
	ch.up.Lock()
	defer ch.up.Unlock()
	if ch.host.locked(func() { sent = ch.isOpen() && note() }); sent {
		_, _ = ch.conn.Up.Write(c.bytes())
	}
	return sent
}

func (ch *channel) consume(c *command) {
	f := c.fields().skip(2)
	queue, tag, is := ch.named(f.short()), f.short(), f.bits()
	ch.host.expectQueue(queue)
	ch.send(c, func() bool {
		started := &consumer{tag: tag, queue: queue, automatic: is.has(1), prefetch: ch.prefetch}
		if ch.host.queue(queue).consumed = true; is.has(3) { // it wants no answer
			ch.consumers = append(ch.consumers, started)
		} else {
			ch.starting = append(ch.starting, started)
		}
		return true
	})
	ch.offerMore()
}

// cancelConsumer keeps the consumer, since deliveries to it may be on their way. The caller holds host.mu.
func (ch *channel) cancelConsumer(tag string) {
	for _, c := range ch.consumers {
		c.canceled = c.canceled || c.tag == tag
	}
}

// fromBroker passes a command on. It never waits for a step.
func (ch *channel) fromBroker(c *command) {
	h, f := ch.host, c.fields()
	switch c.method {
	case basicDeliver, basicGetOK, basicGetEmpty:
		ch.receive(c)
		return
	case basicCancel, basicCancelOK:
		tag := f.short()
		h.locked(func() {
			ch.cancelConsumer(tag)
			ch.consumers = slices.DeleteFunc(ch.consumers, func(c *consumer) bool { return c.tag == tag })
			ch.inTurn(func() { ch.toOpenChannel(c) })
		})
		return
	case channelFlowOK:
		var own chan struct{}
		if h.locked(func() { own = shift(&ch.flows) }); own != nil {
			close(own)
			return
		}
	case basicAck, basicNack, basicReturn:
		ch.answer(c)
		return
	case txCommitOK, txRollbackOK:
		ch.answer(c)
		h.locked(func() {
			if ch.committing != nil {
				close(ch.committing)
				ch.committing = nil
			}
		})
		return
	case queueDeclareOK:
		h.locked(func() { ch.lastQueue = f.short() })
	case basicConsumeOK:
		h.locked(func() {
			if started := shift(&ch.starting); started != nil {
				started.tag, ch.consumers = f.short(), append(ch.consumers, started)
			}
		})
		ch.offerMore()
	case channelClose:
		h.locked(ch.close)
	}
	ch.toClient(c)
}

// shift takes the first item from a list; the zero value if there is none.
func shift[T any](list *[]T) (first T) {
	if len(*list) > 0 {
		first, *list = (*list)[0], (*list)[1:]
	}
	return first
}

// answer passes the broker's answer on, as soon as the step that it may belong to has ended.
func (ch *channel) answer(c *command) {
	ch.down.Lock()
	defer ch.down.Unlock()
	if ch.withholding {
		ch.withheld = append(ch.withheld, c)
		return
	}
	_, _ = ch.conn.Down.Write(c.bytes())
}

// toOpenChannel writes a command to the client unless the channel has been closed meanwhile.
func (ch *channel) toOpenChannel(c *command) {
	ch.down.Lock()
	defer ch.down.Unlock()
	if ch.ctx.Err() == nil {
		_, _ = ch.conn.Down.Write(c.bytes())
	}
}

func (ch *channel) steps() (steps broker.Steps) {
	ch.host.locked(func() { steps = broker.Steps{Store: name, Conn: ch.conn.ID, InTransaction: ch.tx != nil} })
	return steps
}

// pass takes a step of the client to the controller, and cuts the connection if that says so.
func (ch *channel) pass(s *step.Step, do func() (effective bool)) {
	survives := ch.Pass(ch.session.ctx, s, func() error {
		ch.down.Lock()
		ch.withholding = true
		ch.down.Unlock()
		if do() {
			return nil
		}
		return ch.conn.Context().Err() // without it, the broker has closed the channel and told the client why
	})
	if !survives {
		ch.conn.End(wire.ByReset)
	}
	ch.down.Lock()
	for _, c := range ch.withheld {
		if survives && ch.ctx.Err() == nil {
			_, _ = ch.conn.Down.Write(c.bytes())
		}
	}
	ch.withholding, ch.withheld = false, nil
	ch.down.Unlock()
}

// carryOut sends a command that has no answer, and waits until the broker has carried it out. A channel takes its
// commands in order, so the answer to a channel.flow behind it shows that. note is that of send.
func (ch *channel) carryOut(c *command, note func()) bool {
	done := make(chan struct{})
	flow := &command{channel: ch.number, method: channelFlow, args: []byte{1}}
	both := *c
	both.content = slices.Concat(c.content, flow.bytes()) // one write
	return ch.send(&both, func() bool { ch.flows = append(ch.flows, done); note(); return true }) && ch.await(done)
}

// await returns false if the channel closes first.
func (ch *channel) await(done <-chan struct{}) bool {
	select {
	case <-done:
		return true
	case <-ch.closed:
	case <-ch.conn.Context().Done():
	}
	select {
	case <-done:
		return true
	default:
		return false
	}
}
