package rabbitmq

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/broker"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// shelf is a queue without consumers that holds one message of the test. RabbitMQ would choose the consumer of a message
// in the service's own queue, and redeliver at once. From a shelf, the proxy fetches the message on the channel of the
// chosen consumer. So tags, acknowledgements, the redelivered flag and dead letters are still the broker's own.
type shelf struct {
	name    string
	kind    shelfKind
	offered time.Time

	content  amqp.Publishing // of its message
	rejected *wayBack        // that its message takes if it is rejected; nil if it does not come back
}

// shelfKind is equal for shelves with the same arguments.
type shelfKind string

// shelfLife is after what time without use a broker of the user drops a shelf.
const shelfLife = 10 * time.Minute

// shelfArguments makes a shelf treat a message as its queue would. The caller holds mu.
func (h *host) shelfArguments(m store.Message, deadLetters bool) amqp.Table {
	args := amqp.Table{}
	for _, name := range []string{queueType, deliveryLimit, deadLetterExchange, deadLetterKey} {
		if value, has := h.queue(m.Queue).args[name]; has {
			args[name] = value
		}
	}
	if args[queueType] != "quorum" { // basic.get cannot read a stream
		delete(args, queueType)
	}
	if !deadLetters {
		delete(args, deadLetterExchange)
		delete(args, deadLetterKey)
	} else if args[deadLetterExchange] != nil && args[deadLetterKey] == nil {
		_, args[deadLetterKey] = h.envelope(m.Queue, m.Key)
	}
	if !h.isOurs() {
		args["x-expires"] = shelfLife.Milliseconds()
	}
	return args
}

// shelve publishes a message to an empty shelf.
func (h *host) shelve(ctx context.Context, m store.Message) (*shelf, error) {
	content := publishingOf(m)
	h.mu.Lock()
	rejected := h.wayOfRejected(m.Queue, m.Key)
	args := h.shelfArguments(m, rejected == nil)
	h.replyTo[content.ReplyTo] = true
	kind := shelfKind(fmt.Sprint(args))
	spare := h.spare[kind]
	s := shift(&spare)
	h.spare[kind] = spare
	h.mu.Unlock()
	if s == nil || time.Since(s.offered) > shelfLife/2 {
		s = &shelf{name: "idemstorm-" + rand.Text(), kind: kind}
		if err := h.control.declare(s.name, args); err != nil {
			return nil, err
		}
	}
	h.locked(func() { s.content, s.rejected = content, rejected })
	return s, h.control.publish(ctx, s.name, content)
}

// publishingOf makes a message of the test. A header with the name of a property sets that too.
func publishingOf(m store.Message) amqp.Publishing {
	if retry, is := m.Native.(amqp.Publishing); is {
		return retry
	}
	out := amqp.Publishing{MessageId: m.ID, Body: m.Body, Headers: amqp.Table{}}
	if json.Valid(m.Body) {
		out.ContentType, out.ContentEncoding = "application/json", "utf-8"
	}
	properties := map[string]*string{
		"content_type": &out.ContentType, "correlation_id": &out.CorrelationId, "reply_to": &out.ReplyTo, "type": &out.Type,
	}
	for name, value := range m.Headers {
		if out.Headers[name] = value; properties[name] != nil {
			*properties[name] = value
		}
	}
	return out
}

// longestName is the limit of AMQP for names, routing keys and ids, in bytes.
const longestName = 255

// offer is broker.Deliveries.Offer.
func (h *host) offer(ctx context.Context, d *broker.Delivery) error {
	if max(len(d.Key), len(d.ID)) > longestName {
		return fmt.Errorf("RabbitMQ takes at most %d bytes as the routing key or id of a message; shorten it", longestName)
	}
	if d.Queue = h.actual(d.Queue); d.Count == 1 {
		s, err := h.shelve(ctx, d.Message)
		if err != nil {
			return fmt.Errorf("publish a message for %s: %w", d.Queue, err)
		}
		d.Handle = s
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	p := h.pathOf(d.Process)
	if p == nil {
		return fmt.Errorf("process %d has no path to RabbitMQ", d.Process)
	}
	d.Handle.(*shelf).offered, p.offers = time.Now(), append(p.offers, d)
	p.offerMore()
	return nil
}

// offerMore says that a consumer may have room, or that a message waits.
func (p *path) offerMore() {
	select {
	case p.wake <- struct{}{}:
	default:
	}
}

// dispatch fetches the messages of the test for the consumers of the process, as their prefetch allows.
func (p *path) dispatch(ctx context.Context) {
	for {
		select {
		case <-p.wake:
		case <-ctx.Done():
			return
		}
		var channels []*channel
		p.host.locked(func() { channels = p.allChannels() })
		for _, ch := range channels { // one each, so that they take turns
			if ch.fetchNext() {
				p.offerMore()
			}
		}
	}
}

// allChannels needs host.mu.
func (p *path) allChannels() (all []*channel) {
	for _, s := range p.sessions {
		for _, ch := range s.channels {
			if ch.ctx.Err() == nil {
				all = append(all, ch)
			}
		}
	}
	return all
}

// openOffers drops the offers that were revoked, and returns the others. The caller holds host.mu.
func (p *path) openOffers() []*broker.Delivery {
	p.offers = slices.DeleteFunc(p.offers, func(d *broker.Delivery) bool {
		select {
		case <-d.Ended():
			return true
		default:
			return false
		}
	})
	return p.offers
}

// fetchNext asks for the oldest offer that a consumer of the channel has room for. It reports whether there is one.
func (ch *channel) fetchNext() bool {
	get := &command{}
	return ch.send(get, func() bool {
		for _, c := range ch.consumers {
			i := slices.IndexFunc(ch.openOffers(), func(d *broker.Delivery) bool { return d.Queue == c.queue })
			if i >= 0 && ch.hasRoom(c) {
				d := &delivery{queue: c.queue, automatic: c.automatic, consumer: c}
				*get, ch.gets = *ch.fetch(d, i), append(ch.gets, d)
				return true
			}
		}
		return false
	})
}

// hasRoom applies the prefetch, as the broker does not for basic.get. The caller holds host.mu.
func (ch *channel) hasRoom(c *consumer) bool {
	if c.canceled || ch.committing != nil {
		return false
	}
	own, all := 0, 0
	for _, d := range slices.Concat(ch.gets, ch.unsettled) {
		if d.consumer == c {
			own++
		}
		if d.consumer != nil && !d.automatic {
			all++
		}
	}
	return c.automatic || (c.prefetch == 0 || own < c.prefetch) && (ch.prefetchInAll == 0 || all < ch.prefetchInAll)
}

// fetch takes an offer for a delivery, and returns the basic.get for its shelf. The caller holds host.mu.
func (ch *channel) fetch(d *delivery, offer int) *command {
	d.test, ch.offers = ch.offers[offer], slices.Delete(slices.Clone(ch.offers), offer, offer+1)
	args := append(appendShort([]byte{0, 0}, d.test.Handle.(*shelf).name), 0)
	if d.automatic {
		args[len(args)-1] = 1
	}
	return &command{channel: ch.number, method: basicGet, args: args}
}

const (
	fetchAgain   = 2 * time.Millisecond
	givenUpAfter = time.Second // if the queue's delivery limit is reached
	returnsAfter = 30 * time.Second
	defaultLimit = 20 // of quorum queues, from RabbitMQ 4.0
)

// fetchLater follows an empty shelf. Either the broker has not yet put the message back, or it has given the message up
// at its delivery limit. The caller holds host.mu.
func (ch *channel) fetchLater(d *delivery) {
	h, waited := ch.host, time.Since(d.test.Handle.(*shelf).offered)
	args := h.queue(d.queue).args
	limit, limited := args[deliveryLimit].(int64)
	if !limited {
		limit, limited = defaultLimit, args[queueType] == "quorum"
	}
	switch {
	case limited && int64(d.test.Count) > limit+1 && waited > givenUpAfter:
		_, d.key = h.envelope(d.queue, d.test.Key)
		d.message, d.automatic = d.test.Message, false
		h.settle(d, store.Discarded)
	case waited > returnsAfter:
		d.test.Settle(store.Lost, "")
	default:
		time.AfterFunc(fetchAgain, func() {
			h.locked(func() { ch.offers = slices.Insert(ch.offers, 0, d.test) })
			ch.offerMore()
		})
	}
}

// Consumes implements store.Broker.
func (h *host) Consumes(process int, queue string) bool {
	return slices.Contains(h.Consumed(process), queue)
}

// Repeat implements store.Repeater. A stand-in goes to a shelf, and gets the content of the original on its way out.
func (h *host) Repeat(held *step.Step, process int) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	var unsettled []*delivery
	for _, p := range h.paths {
		for _, ch := range p.allChannels() {
			unsettled = append(unsettled, ch.unsettled...)
		}
	}
	to, i := h.pathOf(process), slices.IndexFunc(unsettled, func(d *delivery) bool { return d.step == held })
	if to == nil || i < 0 || unsettled[i].automatic {
		return false
	}
	of := unsettled[i]
	m := store.Message{Operation: rand.Text(), Queue: of.queue, Key: of.key, Body: of.message.Body}
	h.originals[m.Operation] = of
	to.proxy.Go(func() { _, _ = h.Deliver(to.life, process, m) }) // the caller sees whether a delivery comes
	return true
}

// Revoke implements store.Broker. RabbitMQ takes messages back when their connection ends.
func (h *host) Revoke(process int) {
	h.locked(func() {
		p := h.pathOf(process)
		if p == nil {
			return
		}
		for _, s := range p.sessions {
			for _, ch := range s.channels {
				if slices.ContainsFunc(slices.Concat(ch.gets, ch.unsettled), func(d *delivery) bool { return d.test != nil }) {
					s.conn.End(wire.ByReset)
					ch.close()
				}
			}
		}
		for _, s := range slices.Clone(h.settling) { // the broker has their settlement, and would not deliver them again
			if s.test != nil && s.test.Process == process {
				h.conclude(s, false)
			}
		}
		h.Deliveries.Revoke(process)
	})
}

// Consumed implements store.Lister.
func (h *host) Consumed(process int) (queues []string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	p := h.pathOf(process)
	if p == nil {
		return nil
	}
	for _, ch := range p.allChannels() {
		queues = slices.AppendSeq(queues, maps.Keys(ch.polled))
		for _, c := range ch.consumers {
			if !c.canceled {
				queues = append(queues, c.queue)
			}
		}
	}
	for i, queue := range queues {
		queues[i] = h.shown(queue)
	}
	slices.Sort(queues)
	return slices.Compact(queues)
}
