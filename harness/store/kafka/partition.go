package kafka

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/idemstorm/idemstorm/harness/store"
)

// topic is what the driver knows of a topic beside the cluster.
type topic struct {
	partitions map[int32]*partition
	keys       map[string]*partition // of the test's messages; a key stays in its partition
}

type partition struct {
	topic  string
	number int32

	ofTest  map[int64]bool // the offsets of the test's records, and of their retries
	records []*record      // see open

	published []int64 // the offsets of the service's records, without aborted ones
	collected int64   // published is complete below this offset
	behind    bool    // the cluster may have records from collected on
	groups    map[string]*progress
}

// progress is what the processes of a group share of a partition.
type progress struct {
	committed int64
	metadata  *string  // of the last commit
	owner     *session // has fetched records of the service; no other process gets any while it lasts
	sent      int64    // the service's records below this offset were delivered before
	// open has, for each process, the service's records that it has fetched and not committed.
	open map[int]span
}

// span is the offsets from one up to, and without, another.
type span struct{ from, to int64 }

// The caller of all that follows holds mu.

func (s *server) topic(name string) *topic {
	if s.topics[name] == nil {
		s.topics[name] = &topic{partitions: map[int32]*partition{}, keys: map[string]*partition{}}
	}
	return s.topics[name]
}

func (s *server) partition(name string, number int32) *partition {
	t := s.topic(name)
	if t.partitions[number] == nil {
		t.partitions[number] = &partition{
			topic: name, number: number, ofTest: map[int64]bool{}, groups: map[string]*progress{},
		}
	}
	return t.partitions[number]
}

func (p *partition) group(name string) *progress {
	if p.groups[name] == nil {
		p.groups[name] = &progress{open: map[int]span{}}
	}
	return p.groups[name]
}

// publishedIn counts the service's records from one offset up to, and without, another.
func (p *partition) publishedIn(from, to int64) int {
	i, _ := slices.BinarySearch(p.published, from)
	j, _ := slices.BinarySearch(p.published, to)
	return max(0, j-i)
}

// firstUncommitted is where the slowest of some groups stands.
func (p *partition) firstUncommitted(groups []string) int64 {
	first := p.collected
	for _, name := range groups {
		if g := p.groups[name]; g != nil {
			first = min(first, g.committed)
		} else {
			first = 0
		}
	}
	return first
}

// collect takes in what the service has published, as a consumer of committed records sees it. So the cluster alone
// decides what is an aborted record, or the retry of an idempotent producer.
func (s *server) collect() error {
	var messages []store.Publication
	defer func() {
		s.Add(messages...)
		s.wake()
	}()
	for _, t := range s.topics {
		for _, p := range t.partitions {
			for before := int64(-1); p.behind && p.collected > before; { // an open transaction stops it
				before = p.collected
				more, err := s.readOn(p)
				if err != nil {
					return fmt.Errorf("read topic %s: %w", p.topic, err)
				}
				messages = append(messages, more...)
			}
		}
	}
	return nil
}

const readCommitted = 1

func (s *server) readOn(p *partition) (messages []store.Publication, _ error) {
	part := kmsg.NewFetchRequestTopicPartition()
	part.Partition, part.FetchOffset, part.PartitionMaxBytes = p.number, p.collected, 1<<20
	req := kmsg.NewPtrFetchRequest()
	req.IsolationLevel = readCommitted
	req.Topics = []kmsg.FetchRequestTopic{{Topic: p.topic, Partitions: []kmsg.FetchRequestTopicPartition{part}}}
	resp, err := s.ask(req, 6)
	if err != nil {
		return nil, err
	}
	answer := &resp.(*kmsg.FetchResponse).Topics[0].Partitions[0]
	if answer.ErrorCode == kerr.UnknownTopicOrPartition.Code { // so the cluster has refused the records
		p.behind = false
		return nil, nil
	}
	read, next := kgo.ProcessFetchPartition(kgo.ProcessFetchPartitionOpts{
		Offset: p.collected, IsolationLevel: kgo.ReadCommitted(), Topic: p.topic, Partition: p.number,
	}, answer, kgo.DefaultDecompressor(), nil)
	if read.Err != nil {
		return nil, read.Err
	}
	p.collected, p.behind = next, next < answer.HighWatermark
	for _, r := range read.Records {
		if p.ofTest[r.Offset] {
			continue
		}
		m := store.Message{Queue: p.topic, Key: string(r.Key), Body: r.Value, Headers: map[string]string{}}
		for _, h := range r.Headers {
			m.Headers[h.Key] = string(h.Value)
		}
		published := s.Retries().Recognise(m, nil)
		if messages = append(messages, published); published.Fate == store.Returned {
			p.ofTest[r.Offset] = true
		} else {
			p.published = append(p.published, r.Offset)
		}
	}
	return messages, nil
}
