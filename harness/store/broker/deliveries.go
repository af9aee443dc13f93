// Package broker has what the drivers of all brokers share, so that each of them only speaks its protocol. A driver's
// store embeds Deliveries and Published, and each of its paths embeds a Gate.
package broker

import (
	"context"
	"slices"
	"sync"

	"github.com/idemstorm/idemstorm/harness/store"
)

// Deliveries follows the messages of a test until a consumer has settled them. It has the methods Deliver and Revoke of
// store.Broker. Set Offer before the first use.
type Deliveries struct {
	// Offer starts a delivery, and need not wait for it. If d.Count is 1, it publishes the message. Otherwise it
	// delivers the message again that the driver has kept. When the delivery ends, the driver calls Settle or Lose.
	Offer func(ctx context.Context, d *Delivery) error

	mu        sync.Mutex
	published uint64
	open      []*Delivery
	kept      map[string][]*Delivery // returned or lost, by operation
}

// Delivery is one delivery of a message of the test to one process.
type Delivery struct {
	store.Message
	Number  uint64 // of the message; counts from 1, and is equal for all its deliveries
	Count   int    // 1 for the first delivery of the message
	Process int
	// Handle is the driver's own, such as an offset. The next delivery of the message starts with the same value.
	Handle any

	of         *Deliveries
	conn       uint64
	offered    bool // Offer has succeeded; before that, the broker may not have the message
	ended      chan struct{}
	settlement store.Settlement
}

// Deliver implements store.Broker.
func (b *Deliveries) Deliver(ctx context.Context, process int, m store.Message) (store.Settlement, error) {
	d := b.begin(process, m)
	if err := b.Offer(ctx, d); err != nil {
		b.withdraw(d)
		return store.Settlement{}, err
	}
	b.noteOffered(d)
	select {
	case <-d.ended:
		return d.settlement, nil
	case <-ctx.Done():
		return store.Settlement{}, context.Cause(ctx)
	}
}

func (b *Deliveries) begin(process int, m store.Message) *Delivery {
	b.mu.Lock()
	defer b.mu.Unlock()
	d := &Delivery{Message: m, Count: 1, Process: process, of: b, ended: make(chan struct{})}
	if kept := b.kept[m.Operation]; len(kept) > 0 {
		d.Message, d.Number, d.Count, d.Handle = kept[0].Message, kept[0].Number, kept[0].Count+1, kept[0].Handle
		if b.kept[m.Operation] = kept[1:]; len(kept) == 1 {
			delete(b.kept, m.Operation)
		}
	} else {
		b.published++
		d.Number = b.published
	}
	b.open = append(b.open, d)
	return d
}

// noteOffered keeps the message of a first delivery that has ended while it was published.
func (b *Deliveries) noteOffered(d *Delivery) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if d.offered = true; d.Count == 1 && d.comesAgain() {
		b.keep(d)
	}
}

func (d *Delivery) comesAgain() bool {
	return d.HasEnded() && (d.settlement.Fate == store.Returned || d.settlement.Fate == store.Lost)
}

// withdraw forgets a delivery that could not start. A message that was kept before stays kept.
func (b *Deliveries) withdraw(d *Delivery) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.end(d) && d.Count > 1 {
		b.keep(&Delivery{Message: d.Message, Number: d.Number, Count: d.Count - 1, Handle: d.Handle})
	}
}

// end reports whether the delivery was open until now.
func (b *Deliveries) end(d *Delivery) bool {
	i := slices.Index(b.open, d)
	if i >= 0 {
		b.open = slices.Delete(b.open, i, i+1)
	}
	return i >= 0
}

func (b *Deliveries) keep(d *Delivery) {
	if b.kept == nil {
		b.kept = map[string][]*Delivery{}
	}
	b.kept[d.Operation] = append(b.kept[d.Operation], d)
}

// Open returns the deliveries to a process that have not ended, oldest first.
func (b *Deliveries) Open(process int) []*Delivery {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(b.open), func(d *Delivery) bool { return d.Process != process })
}

// Revoke implements store.Broker.
func (b *Deliveries) Revoke(process int) {
	for _, d := range b.Open(process) {
		d.Settle(store.Lost, "")
	}
}

// Lose ends the deliveries that were bound to a connection which is gone.
func (b *Deliveries) Lose(process int, conn uint64) {
	for _, d := range b.Open(process) {
		b.mu.Lock()
		bound := d.conn == conn
		b.mu.Unlock()
		if bound {
			d.Settle(store.Lost, "")
		}
	}
}

// Bind says that the delivery ends with a connection of its process. Connections count from 1.
func (d *Delivery) Bind(conn uint64) {
	d.of.mu.Lock()
	defer d.of.mu.Unlock()
	d.conn = conn
}

// Settle ends the delivery, and reports whether it was still open. deadLetters names the queue that took a message
// that is DeadLettered. Call it after the step that settles has ended, and after Published has the dead letter.
// A message that the broker acknowledges by itself is settled as soon as the step that delivers it has ended.
func (d *Delivery) Settle(fate store.Fate, deadLetters string) bool {
	d.of.mu.Lock()
	defer d.of.mu.Unlock()
	if !d.of.end(d) {
		return false
	}
	d.settlement = store.Settlement{Fate: fate, Redelivered: d.Count > 1, DeadLetters: deadLetters}
	close(d.ended)
	if d.comesAgain() && (d.offered || d.Count > 1) {
		d.of.keep(d)
	}
	return true
}

// Ended is closed when the delivery is settled, lost or revoked.
func (d *Delivery) Ended() <-chan struct{} { return d.ended }

// HasEnded reports whether the delivery is settled, lost or revoked.
func (d *Delivery) HasEnded() bool {
	select {
	case <-d.ended:
		return true
	default:
		return false
	}
}
