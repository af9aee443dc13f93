package sqs

import (
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/broker"
)

// Checkpoint implements store.Rewinder. Delays and deduplication ids get back the time that they have left now.
func (s *server) Checkpoint(context.Context) (store.Checkpoint, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	taken, kept := time.Now(), map[string]queue{}
	for name, q := range s.queues {
		var saved queue
		saved.copyFrom(*q, 0)
		kept[name] = saved
	}
	return broker.Checkpoint(&s.Deliveries, &s.Published, func(context.Context) error {
		s.mu.Lock()
		defer s.mu.Unlock()
		for name, q := range s.queues {
			q.copyFrom(kept[name], time.Since(taken))
		}
		s.wake()
		return nil
	}), nil
}

// copyFrom takes the waiting messages of the service and the deduplication ids, as if they had been sent later.
func (q *queue) copyFrom(other queue, later time.Duration) {
	shifted := func(m message) *message {
		m.sentAt, m.visibleAt = m.sentAt.Add(later), m.visibleAt.Add(later)
		return &m
	}
	q.messages, q.sent = nil, map[string]*message{}
	for _, m := range other.messages {
		if m.delivery == nil && m.holder == nil {
			q.messages = append(q.messages, shifted(*m))
		}
	}
	for id, m := range other.sent {
		q.sent[id] = shifted(*m)
	}
}
