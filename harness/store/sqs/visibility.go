package sqs

import (
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/store"
)

// A consumer of SQS gives a message up by saying nothing. So that no test waits for the visibility time-out, it ends as
// soon as the consumer has evidently gone on. If that is too early, the result is a duplicate, which SQS may deliver anyway.

const (
	leastPatience = 3 * time.Second        // with a consumer that polls while it works
	retryPause    = 100 * time.Millisecond // for each receive so far, so that a message that always fails does not spin
)

// habits is what the deleted messages have shown of the consumers.
type habits struct {
	seen       bool
	concurrent bool // they poll a queue while they work on one of its messages
	longest    time.Duration
}

func (h *habits) learn(deleted *message) {
	h.seen, h.concurrent = true, h.concurrent || deleted.overlaps
	h.longest = max(h.longest, time.Since(deleted.heldAt))
}

// gaveUp reports whether the holder of a message has gone on without it.
func (h *habits) gaveUp(m *message) bool {
	return m.overlaps && (h.seen && !h.concurrent || time.Since(m.heldAt) > max(leastPatience, 2*h.longest))
}

// notePoll takes in that a process polls a queue. The caller holds mu.
func (p *path) notePoll(q *queue) {
	for _, m := range q.messages {
		m.overlaps = m.overlaps || m.holder == p
	}
}

// endTimeouts takes back the messages that were given up, and forgets deliveries that have ended. The caller holds mu.
func (s *server) endTimeouts(q *queue) {
	for _, m := range slices.Clone(q.messages) {
		switch {
		case m.delivery != nil && m.delivery.HasEnded():
			q.remove(m)
		case m.holder == nil, m.heldAt.IsZero(): // it waits, or its delivery is held
		case s.habits.gaveUp(m), m.delivery == nil && time.Now().After(m.visibleAt):
			s.giveBack(q, m, store.Returned)
		}
	}
}

// giveBack ends the visibility time-out of a message. The caller holds mu.
func (s *server) giveBack(q *queue, m *message, fate store.Fate) {
	if m.delivery != nil && fate == store.Returned {
		s.Retries().Delay(m.delivery.Operation, time.Until(m.visibleAt))
	}
	m.holder, m.visibleAt = nil, time.Now().Add(time.Duration(max(0, m.receives-1))*retryPause)
	if m.delivery != nil && !s.redrive(q, m) {
		q.remove(m)
		m.delivery.Settle(fate, "")
	}
	s.wake()
}
