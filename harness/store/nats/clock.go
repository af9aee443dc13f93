package nats

import (
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/store"
)

// leastPatience is the shortest ack_wait that the driver sets. A consumer may give a message up by saying nothing. So
// that no test waits for its ack_wait, the message comes again when it has taken much longer than all before it. If
// that is too early, the result is a duplicate, which NATS may deliver anyway.
const leastPatience = 3 * time.Second

// A message that does not come again after so many naks has reached max_deliver.
const (
	mostNaks = 4
	nakPause = 250 * time.Millisecond
)

// keepTime does what the server does by its timers, for the messages and the pull requests that the driver has.
func (s *server) keepTime(ctx context.Context) {
	ticker := time.NewTicker(linger)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		s.mu.Lock()
		now := time.Now()
		for _, k := range s.consumers {
			k.tendPulls(now)
			for _, d := range k.unsettled {
				s.tend(d, now)
			}
		}
		for _, o := range s.open() {
			for k, d := range o.given {
				if !o.done[k] {
					s.tend(d, now)
				}
			}
		}
		s.mu.Unlock()
	}
}

// tend lets ack_wait count only while a process has the message. The caller holds mu.
func (s *server) tend(d *delivery, now time.Time) {
	wait, silent := d.from.config.AckWait, now.Sub(d.progress)
	if s.longest > 0 {
		wait = min(wait, max(leastPatience, 2*s.longest))
	}
	switch {
	case d.naks >= mostNaks:
		delete(d.from.unsettled, d.receipt)
	case d.naks > 0: // the server may have pushed it to the connection that is gone
		if silent > nakPause && d.from.pushes() && s.isAttached(d.from) {
			s.lose(d)
		}
	case d.sentAt.IsZero() && d.offer == nil && silent > wait/3:
		d.progress = now
		_ = s.own.write(publication(message{subject: d.reply, body: []byte(inProgress)})) // fails only when the store closes
	case d.sentAt.IsZero() || d.delayed || silent < wait:
	case d.offer != nil:
		d.offer.Settle(store.Returned, "")
		s.wake()
	default:
		s.lose(d)
	}
}
