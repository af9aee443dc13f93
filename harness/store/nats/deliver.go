package nats

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/broker"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// stored is a message of the test in its stream.
type stored struct {
	sequence uint64
	at       time.Time
	count    map[*consumer]int // of its deliveries
	done     map[*consumer]bool
}

// offer is a message of the test that is to reach one process, by each of that process's consumers.
type offer struct {
	*broker.Delivery
	*stored
	given map[*consumer]*delivery
}

// delivery is a message on its way from a consumer to a process, and until that has settled it.
type delivery struct {
	message
	receipt
	from  *consumer
	offer *offer // nil for a message of the service

	to       *session  // nil while it waits for a process
	sentAt   time.Time // zero until the process has it
	progress time.Time // when its ack_wait last began
	delayed  bool      // the process has refused it, with a delay
	naks     int       // that the driver has sent since the process lost it
}

// offer stores a message of the test. Its id is left out there, or the stream would drop a duplicate: a publisher can
// repeat a message after the duplicate window, too.
func (s *server) offer(ctx context.Context, d *broker.Delivery) error {
	if d.Handle == nil {
		fields := map[string]string{testHeader: "true"}
		maps.Copy(fields, d.Headers)
		delete(fields, idHeader)
		var ack pubAck
		if err := s.own.ask(ctx, message{subject: d.Queue, header: encodeHeader("", fields), body: d.Body}, &ack); err != nil {
			return err
		}
		d.Handle = &stored{ack.Sequence, time.Now(), map[*consumer]int{}, map[*consumer]bool{}}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.offers = append(s.offers, &offer{d, d.Handle.(*stored), map[*consumer]*delivery{}})
	s.wake()
	return nil
}

// deliver gives the connection its messages, one step after the other, until it is gone.
func (c *session) deliver() {
	for {
		var d *delivery
		if !c.await(func() bool { d = c.next(); return d != nil }) {
			return
		}
		st := c.steps().Deliver(d.subject, d.count > 1)
		c.server.held.Store(st, d)
		passed := c.pass(st, func() error { return nil })
		if c.server.held.Delete(st); !passed {
			c.conn.End(wire.ByReset)
			return
		}
		// The pull request may have timed out while the step was held.
		if !c.await(func() bool { return c.hand(d) }) {
			return
		}
	}
}

// Repeat implements store.Repeater. The other process gets the message as if its ack_wait had ended.
func (s *server) Repeat(st *step.Step, process int) bool {
	held, _ := s.held.Load(st)
	first, _ := held.(*delivery)
	s.mu.Lock()
	defer s.mu.Unlock()
	if first == nil || first.offer != nil || s.paths[process] == nil {
		return false
	}
	k := first.from
	for c := range s.paths[process].sessions {
		if c.isAttached(k) && (k.config.MaxDeliver <= 0 || first.count < uint64(k.config.MaxDeliver)) {
			d := &delivery{message: first.message, receipt: first.receipt, from: k, to: c, progress: time.Now()}
			d.count++
			d.reply = strings.Replace(d.reply, first.receipt.String(), d.receipt.String(), 1)
			k.unsettled[d.receipt], c.pushed = d, append(c.pushed, d)
			s.wake()
			return true
		}
	}
	return false
}

// await calls done, with mu, until it returns true. It returns false if the connection ends first.
func (c *session) await(done func() bool) bool {
	for !c.gone() {
		c.server.mu.Lock()
		ok, changed := !c.gone() && done(), c.server.changed
		c.server.mu.Unlock()
		if ok {
			return true
		}
		select {
		case <-changed:
		case <-c.ctx.Done():
		}
	}
	return false
}

// The caller of all that follows holds mu.

// open returns the offers that have not ended.
func (s *server) open() []*offer {
	s.offers = slices.DeleteFunc(s.offers, func(o *offer) bool { return o.HasEnded() })
	return s.offers
}

// receive takes a message that the server has delivered. It returns nil for one of the test, which offer delivers.
func (s *server) receive(k *consumer, r receipt, m message) *delivery {
	k.used = true
	if m.fields()[testHeader] != "" {
		_ = s.own.write(publication(message{subject: m.reply})) // fails only when the store closes
		return nil
	}
	d := &delivery{message: m, receipt: r, from: k, progress: time.Now()}
	if r.count > 1 {
		maps.DeleteFunc(k.unsettled, func(earlier receipt, _ *delivery) bool { return earlier.sequence == r.sequence })
	}
	k.unsettled[r] = d
	return d
}

// wants reports whether the connection would take a message of a consumer now.
func (c *session) wants(k *consumer) bool {
	return k.pushes() && c.isAttached(k) || k.openPull(c) != nil
}

// next takes a message for this connection; nil if there is none.
func (c *session) next() (d *delivery) {
	if len(c.pushed) > 0 {
		d, c.pushed = c.pushed[0], c.pushed[1:]
		return d
	}
	s := c.server
	for _, k := range s.consumers {
		if !k.acknowledges() || !c.wants(k) {
			continue
		}
		if len(k.waiting) > 0 {
			d, k.waiting = k.waiting[0], k.waiting[1:]
			d.to = c
			return d
		}
		for _, o := range s.open() {
			due := o.Process == c.process && o.given[k] == nil && !o.done[k]
			if due && s.carries(k, o.Queue) && s.hasRoom(k, o) {
				if d = c.begin(k, o); d != nil {
					return d
				}
			}
		}
	}
	return nil
}

// hasRoom applies max_ack_pending. A duplicate takes no room, since it may be the same message after its ack_wait.
func (s *server) hasRoom(k *consumer, o *offer) bool {
	pending := map[string]bool{}
	for _, other := range s.offers {
		if other.given[k] != nil && !other.done[k] && !other.HasEnded() {
			pending[other.Operation] = true
		}
	}
	return k.config.MaxAckPending <= 0 || len(pending) < k.config.MaxAckPending || pending[o.Operation]
}

// begin starts the delivery of an offer. It returns nil if max_deliver allows no further one.
func (c *session) begin(k *consumer, o *offer) *delivery {
	if limit := k.config.MaxDeliver; limit > 0 && o.count[k] >= limit {
		o.Settle(store.Discarded, "")
		return nil
	}
	o.count[k]++
	fields := map[string]string{}
	if maps.Copy(fields, o.Headers); o.ID != "" {
		fields[idHeader] = o.ID
	}
	s := c.server
	d := &delivery{receipt: receipt{k.id, uint64(o.count[k]), o.sequence}, from: k, offer: o, to: c}
	d.message = message{
		subject: o.Queue, header: encodeHeader("", fields), body: o.Body,
		reply: fmt.Sprintf("%s%s.%d.%d.0", ackPrefix, d.receipt, len(s.ofTest)+1, o.at.UnixNano()),
	}
	o.given[k], s.ofTest[d.reply] = d, d
	o.Bind(c.conn.ID)
	return d
}

// hand sends a message to the process. It returns false if that must ask for it first.
func (c *session) hand(d *delivery) bool {
	k := d.from
	switch p := k.openPull(c); {
	case c.server.consumers[k.id] != k: // it was deleted
		c.server.lose(d)
		return true
	case k.pushes():
		c.sendTo(k.config.DeliverSubject, d.message)
	case p == nil:
		return false
	default:
		k.serve(p, d.message)
	}
	d.sentAt, d.progress = time.Now(), time.Now()
	return true
}

func (s *server) lose(d *delivery) {
	if d.offer != nil {
		d.offer.Settle(store.Lost, "")
	} else {
		_ = s.giveBack(d) // fails only when the store closes
	}
}

// giveBack has the server deliver a message of the service again, as it does when ack_wait ends.
func (s *server) giveBack(d *delivery) error {
	d.to, d.delayed, d.naks, d.progress = nil, false, d.naks+1, time.Now()
	return s.own.write(publication(message{subject: d.reply, body: []byte(nak)}))
}
