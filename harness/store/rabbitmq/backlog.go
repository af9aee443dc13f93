package rabbitmq

import (
	"context"
	"fmt"
	"slices"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

// due counts the messages that went to a queue, and have not been delivered. The broker's own count misses those that
// are on their way into the queue or out of it.
type due struct {
	messages int
	since    time.Time // of the last one
}

// onItsWay is after what time a message that is due and not in its queue is gone: it has expired, or was purged.
const onItsWay = 2 * time.Second

// expect notes that queues get a message. The caller holds mu.
func (h *host) expect(queues ...string) {
	for _, queue := range queues {
		if h.queues[queue] == nil || !h.feedsService(queue) {
			continue
		}
		if h.due[queue] == nil {
			h.due[queue] = &due{}
		}
		h.due[queue].messages++
		h.due[queue].since = time.Now()
	}
}

// arrived notes that a message has left its queue. The caller holds mu.
func (h *host) arrived(queue string) {
	if d := h.due[queue]; d != nil && d.messages > 0 {
		d.messages, d.since = d.messages-1, time.Now()
	}
}

// feedsService reports whether the service consumes a queue, or gets its messages when they expire there, as with a
// delayed retry. The caller holds mu.
func (h *host) feedsService(name string) bool {
	isConsumed := func(name string) bool { return h.queue(name).consumed }
	_, expires := h.queue(name).args[messageTTL]
	if h.getsOnlyControl(name) {
		return false
	}
	return isConsumed(name) || expires && slices.ContainsFunc(h.deadLetters(name, name), isConsumed)
}

// Backlog implements store.Broker.
func (h *host) Backlog(context.Context) (n int, err error) {
	ready := map[string]int{}
	h.locked(func() {
		for name, q := range h.queues {
			if h.feedsService(name) && !q.exclusive && generated(name) == "" {
				ready[name] = 0
			}
		}
	})
	for name := range ready {
		if ready[name], err = h.control.ready(name); err != nil && !isRefusal(err, amqp.NotFound, amqp.ResourceLocked) {
			return 0, fmt.Errorf("count the messages in %s: %w", name, err)
		}
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	for name, d := range h.due {
		if ready[name] > 0 {
			d.since = time.Now()
		} else if time.Since(d.since) > onItsWay {
			d.messages = 0
		}
		ready[name] = max(ready[name], d.messages)
	}
	for _, waiting := range ready {
		n += waiting
	}
	for _, p := range h.paths {
		for _, s := range p.sessions {
			for _, ch := range s.channels {
				for _, d := range ch.unsettled {
					if d.test == nil {
						n++
					}
				}
			}
		}
	}
	for _, s := range h.settling {
		if s.test == nil {
			n++
		}
	}
	return n, nil
}
