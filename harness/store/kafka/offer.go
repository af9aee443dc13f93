package kafka

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/idemstorm/idemstorm/harness/store/broker"
)

// record is a message of the test in a partition, during one delivery.
type record struct {
	*broker.Delivery
	in        *partition
	offset    int64
	sent      map[*session]bool
	sentAt    time.Time
	committed map[string]bool // by group
}

// open returns the records whose delivery has not ended.
func (p *partition) open() []*record {
	p.records = slices.DeleteFunc(p.records, func(r *record) bool { return r.HasEnded() })
	return p.records
}

// admits reports whether a delivery keeps the order that Kafka promises: one process at a time works on a partition.
// Two do so only with the same operation, as when a partition is taken from a consumer that still works.
func (p *partition) admits(d *broker.Delivery) bool {
	return !slices.ContainsFunc(p.open(), func(r *record) bool {
		return r.Process != d.Process && r.Operation != d.Operation
	})
}

// offer waits until a partition admits a delivery.
func (s *server) offer(ctx context.Context, d *broker.Delivery) error {
	for !d.HasEnded() {
		s.mu.Lock()
		placed, err := s.place(d)
		changed := s.changed
		s.mu.Unlock()
		if placed || err != nil {
			return err
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	return nil
}

// place puts a delivery into a partition, if one admits it. The caller holds mu.
func (s *server) place(d *broker.Delivery) (bool, error) {
	if err := s.create(d.Queue); err != nil {
		return false, err
	}
	p := s.choose(d)
	if p == nil || !p.admits(d) {
		return false, nil
	}
	r := &record{Delivery: d, in: p, sent: map[*session]bool{}, committed: map[string]bool{}}
	// A record keeps its offset while it is the last one. Otherwise it would come after a later record, and a consumer
	// that remembers its highest offset would be right to skip it.
	if before, ok := d.Handle.(*record); ok && before.offset+1 == s.end(p) {
		r.offset = before.offset
	} else if err := s.append(r); err != nil {
		return false, err
	}
	if d.Key != "" {
		s.topic(d.Queue).keys[d.Key] = p
	}
	d.Handle, p.records = r, append(p.records, r)
	s.wake()
	return true, nil
}

// choose returns the partition that a message belongs to, or else the idlest one that admits it; nil for none.
func (s *server) choose(d *broker.Delivery) (idlest *partition) {
	if before, ok := d.Handle.(*record); ok {
		return s.partition(d.Queue, before.in.number)
	}
	if p := s.topic(d.Queue).keys[d.Key]; p != nil {
		return p
	}
	for _, info := range s.cluster.PartitionInfos(d.Queue) {
		p := s.partition(d.Queue, info.Partition)
		if slices.ContainsFunc(p.open(), func(r *record) bool { return r.Operation == d.Operation }) {
			return p
		}
		if p.admits(d) && (idlest == nil || len(p.records) < len(idlest.records)) {
			idlest = p
		}
	}
	return idlest
}

// end is the offset that the next record gets.
func (s *server) end(p *partition) int64 {
	if info := s.cluster.PartitionInfo(p.topic, p.number); info != nil {
		return info.HighWatermark
	}
	return 0
}

// create makes sure that a topic exists.
func (s *server) create(topic string) error {
	if err := s.cluster.CreateTopic(topic, 0, nil); err != nil && !errors.Is(err, kerr.TopicAlreadyExists) {
		return fmt.Errorf("create topic %q: %w", topic, err)
	}
	return nil
}

// append writes a record at the end of its partition. The caller holds mu, so no fetch can take it for the service's.
func (s *server) append(r *record) error {
	req := kmsg.NewPtrProduceRequest()
	req.Acks = 1
	req.Topics = []kmsg.ProduceRequestTopic{{Topic: r.Queue, Partitions: []kmsg.ProduceRequestTopicPartition{
		{Partition: r.in.number, Records: encodeBatch(r.Message, time.Now())},
	}}}
	resp, err := s.ask(req, 7)
	if err != nil {
		return err
	}
	answer := resp.(*kmsg.ProduceResponse).Topics[0].Partitions[0]
	if err := kerr.ErrorForCode(answer.ErrorCode); err != nil {
		return fmt.Errorf("publish to topic %s: %w", r.Queue, err)
	}
	r.offset, r.in.ofTest[answer.BaseOffset] = answer.BaseOffset, true
	return nil
}
