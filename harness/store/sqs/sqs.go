// Package sqs is the driver of Amazon SQS. It simulates the service, as its API reference describes it:
// https://docs.aws.amazon.com/AWSSimpleQueueService/latest/APIReference/
package sqs

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/idemstorm/idemstorm/harness/provider/aws"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/broker"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/target/peer"
)

// Driver starts a simulated SQS, in which every queue exists as soon as it is named.
var Driver = store.Driver{
	Name: aws.SQS, Title: "Amazon SQS",
	Signs:  peer.Signs{Ports: []int{9324}, Programs: []string{"elasticmq", "elasticmq-native"}},
	Serves: aws.ServesSQS, SignedAs: aws.SQS,
	Start: func(context.Context, store.Spec) (store.Store, error) {
		s := &server{queues: map[string]*queue{}, paths: map[int]*path{}, changed: make(chan struct{})}
		s.held = map[*step.Step][]*message{}
		s.Offer = s.offer
		return s, nil
	},
}

type server struct {
	broker.Deliveries
	broker.Published

	mu      sync.Mutex // guards what follows, and all queues, messages and paths
	queues  map[string]*queue
	paths   map[int]*path
	changed chan struct{} // is closed and replaced when a message may have become available
	habits  habits
	held    map[*step.Step][]*message // the deliveries that have not ended
}

// queue finds a queue, or creates it. The caller holds mu.
func (s *server) queue(name string) *queue {
	if s.queues[name] == nil {
		s.queues[name] = &queue{name: name, attributes: map[string]string{}, sent: map[string]*message{}}
	}
	return s.queues[name]
}

// wake lets all long polls look again. The caller holds mu.
func (s *server) wake() {
	close(s.changed)
	s.changed = make(chan struct{})
}

func (s *server) offer(_ context.Context, d *broker.Delivery) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	q := s.queue(d.Queue)
	if d.Handle == nil {
		d.Handle = d.Native
	}
	m, kept := d.Handle.(*message)
	if !kept {
		m = &message{id: d.ID, body: string(d.Body), group: d.Key, attributes: map[string]attribute{}, sentAt: time.Now()}
		if m.id == "" {
			m.id = uuid.NewString()
		}
		if q.isFIFO() {
			if m.deduplication = m.id; m.group == "" {
				m.group = m.id
			}
		}
		for name, value := range d.Headers {
			m.attributes[name] = attribute{DataType: "String", StringValue: value}
		}
		d.Handle = m
	}
	q.remove(m)
	m.delivery, m.holder = d, nil
	q.add(m)
	s.redrive(q, m)
	s.wake()
	return nil
}

// Consumes implements store.Broker.
func (s *server) Consumes(process int, queue string) bool {
	return slices.Contains(s.Consumed(process), queue)
}

// Consumed implements store.Lister.
func (s *server) Consumed(process int) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if p := s.paths[process]; p != nil {
		return slices.Sorted(maps.Keys(p.polls))
	}
	return nil
}

// Revoke implements store.Broker. A long poll of the process that is gone may still be open, and must get no message.
func (s *server) Revoke(process int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if p := s.paths[process]; p != nil {
		p.polls = map[string]int{}
		p.life++
	}
	s.Deliveries.Revoke(process)
	s.wake()
}

// Redeliver implements store.Broker. SQS cannot tell that a process is gone, so all visibility time-outs end.
func (s *server) Redeliver(context.Context) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, q := range s.queues {
		for _, m := range q.messages {
			if m.only = nil; m.delivery == nil && m.holder != nil {
				m.holder, m.visibleAt = nil, time.Time{}
			}
		}
	}
	s.wake()
	return nil
}

// Backlog implements store.Broker.
func (s *server) Backlog(context.Context) (n int, _ error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, q := range s.queues {
		for _, m := range q.messages {
			if q.consumed && m.delivery == nil {
				n++
			}
		}
	}
	return n, nil
}

// Close implements store.Store.
func (s *server) Close(context.Context) (err error) {
	s.mu.Lock()
	paths := slices.Collect(maps.Values(s.paths))
	s.mu.Unlock()
	for _, p := range paths {
		err = errors.Join(err, p.link.Close(), p.http.Down())
	}
	return err
}
