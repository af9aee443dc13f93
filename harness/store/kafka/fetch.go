package kafka

import (
	"maps"
	"math"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/step"
)

// shortPoll ends a fetch that leaves out a partition in which a record waits. A client adds partitions as it learns
// their offsets, and sends no second fetch before the first is answered. For the same reason it ends a fetch while the
// process works on a record: after an error, the consumer may seek back.
const shortPoll = 20 * time.Millisecond

const nowhere = math.MaxInt64

// share is what one fetch gets of a partition.
type share struct {
	records []*record // of the test
	from    int64     // the service's records from this offset on; nowhere for none
	groups  []string  // for which it gets those
}

// first is the lowest offset of the share.
func (sh share) first() int64 {
	first := sh.from
	for _, r := range sh.records {
		first = min(first, r.offset)
	}
	return first
}

// fetch waits until there are records for this process, and leaves all others out of the cluster's response.
func (c *session) fetch(req *kmsg.FetchRequest) (kmsg.Response, error) {
	shares, err := c.await(req)
	if err != nil {
		return nil, err
	}
	// Without a fetch session, every request names all its partitions.
	req.SessionID, req.SessionEpoch, req.MaxWaitMillis, req.MinBytes = 0, -1, 0, 0
	s := c.server
	positions := map[topicPartition]int64{}
	s.mu.Lock()
	for _, t := range req.Topics {
		for i, asked := range t.Partitions {
			positions[topicPartition{t.Topic, asked.Partition}] = asked.FetchOffset
			if sh, ok := shares[s.partition(t.Topic, asked.Partition)]; ok {
				t.Partitions[i].FetchOffset = sh.first()
			} else if end := s.end(s.partition(t.Topic, asked.Partition)); asked.FetchOffset >= 0 {
				t.Partitions[i].FetchOffset = max(asked.FetchOffset, end)
			}
		}
	}
	s.mu.Unlock()
	resp, err := c.forward(req)
	if err != nil {
		return nil, err
	}
	delivered := c.filter(resp.(*kmsg.FetchResponse), shares, positions)
	for _, topic := range slices.Sorted(maps.Keys(delivered)) {
		st := c.steps(false).Deliver(topic, delivered[topic])
		c.conn.Proxy.Count.Statements.Add(1)
		s.held.Store(st, shares)
		passed := c.Pass(c.ctx, st, func() error { return nil })
		if s.held.Delete(st); !passed {
			return nil, errCut
		}
	}
	return resp, nil
}

// Repeat implements store.Repeater. The partitions go to the other process, as in a rebalance that the first one has
// not noticed.
func (s *server) Repeat(delivery *step.Step, process int) (moved bool) {
	held, _ := s.held.Load(delivery)
	shares, _ := held.(map[*partition]share)
	s.mu.Lock()
	defer s.mu.Unlock()
	to := s.paths[process]
	if to == nil {
		return false
	}
	for c := range to.sessions {
		for p, sh := range shares {
			if c.gone() || !c.fetches[p.topic] || p.topic != delivery.Queue || sh.from == nowhere {
				continue
			}
			for _, name := range to.groups(p.topic, true) {
				if slices.Contains(sh.groups, name) {
					p.group(name).owner, moved = c, true
				}
			}
		}
	}
	s.wake()
	return moved
}

// await returns the shares that are not empty, as soon as there is one. It returns none when the fetch has waited as long
// as it asks for, or when it keeps another request waiting.
func (c *session) await(req *kmsg.FetchRequest) (map[*partition]share, error) {
	s := c.server
	began, wait := time.Now(), time.Duration(req.MaxWaitMillis)*time.Millisecond
	for {
		s.mu.Lock()
		shares, err := c.shares(req)
		c.anticipateCommit()
		if c.leavesOut(req) || len(s.Open(c.process)) > 0 {
			wait = min(wait, shortPoll)
		}
		changed := s.changed
		s.mu.Unlock()
		if err != nil || len(shares) > 0 || len(c.requests) > 0 {
			return shares, err
		}
		select {
		case <-changed:
		case <-c.arrived:
		case <-time.After(wait - time.Since(began)):
			return nil, nil
		case <-c.ctx.Done():
			return nil, errCut
		}
	}
}

// The caller of shares, testRecords, serviceRecords and leavesOut holds mu.

func (c *session) shares(req *kmsg.FetchRequest) (map[*partition]share, error) {
	if c.gone() {
		return nil, errCut
	}
	shares := map[*partition]share{}
	for _, t := range req.Topics {
		c.fetches[t.Topic] = true
		for _, asked := range t.Partitions {
			p := c.server.partition(t.Topic, asked.Partition)
			records, err := c.testRecords(p, asked.FetchOffset)
			if err != nil {
				return nil, err
			}
			sh := share{records: records, groups: c.groups(t.Topic, false)}
			if sh.from = c.serviceRecords(p, asked.FetchOffset, sh.groups); sh.first() != nowhere {
				shares[p] = sh
			}
		}
	}
	return shares, nil
}

// testRecords returns the test's records for a consumer that stands at an offset.
func (c *session) testRecords(p *partition, position int64) (records []*record, _ error) {
	for _, r := range p.open() {
		switch {
		case r.Process != c.process:
		case r.sent[c] && position <= r.offset: // the consumer has gone back, to try again
			r.Settle(store.Returned, "")
			c.server.wake()
		case len(r.sent) == 0 && position > r.offset: // only a rebalance would take the consumer back
			if err := c.server.append(r); err != nil {
				return nil, err
			}
			if position <= r.offset {
				records = append(records, r)
			}
		case !r.sent[c] && position <= r.offset:
			records = append(records, r)
		}
	}
	return records, nil
}

// serviceRecords returns the offset from which a consumer gets the service's records, and makes it their owner.
func (c *session) serviceRecords(p *partition, position int64, groups []string) int64 {
	from := max(position, 0)
	if len(groups) > 0 {
		from = max(from, p.firstUncommitted(groups))
	}
	for from < p.collected && p.ofTest[from] {
		from++
	}
	if from >= p.collected || slices.ContainsFunc(groups, func(name string) bool { return c.isTaken(p.group(name)) }) {
		return nowhere
	}
	for _, name := range groups {
		p.group(name).owner = c
	}
	return from
}

// isTaken reports whether another process has a partition.
func (c *session) isTaken(g *progress) bool {
	return g.owner != nil && !g.owner.gone() && g.owner.process != c.process
}

// leavesOut reports whether a record may wait for this process in a partition that a fetch does not name.
func (c *session) leavesOut(req *kmsg.FetchRequest) bool {
	for _, t := range req.Topics {
		groups := c.groups(t.Topic, true)
		for number, p := range c.server.topic(t.Topic).partitions {
			named := slices.ContainsFunc(t.Partitions, func(a kmsg.FetchRequestTopicPartition) bool {
				return a.Partition == number
			})
			waits := func(r *record) bool { return r.Process == c.process && len(r.sent) == 0 }
			backlog := p.publishedIn(p.firstUncommitted(groups), p.collected)
			if !named && (backlog > 0 || slices.ContainsFunc(p.open(), waits)) {
				return true
			}
		}
	}
	return false
}

// filter leaves only the shares in a response. It returns the topics whose messages remain, and says of each whether
// one of them was delivered before.
func (c *session) filter(resp *kmsg.FetchResponse, shares map[*partition]share, positions map[topicPartition]int64) (again map[string]bool) {
	c.server.mu.Lock()
	defer c.server.mu.Unlock()
	again = map[string]bool{}
	for _, t := range resp.Topics {
		for i, answer := range t.Partitions {
			p, kept := c.server.partition(t.Topic, answer.Partition), []byte{}
			if sh, ok := shares[p]; ok {
				kept = c.take(p, sh, answer.RecordBatches, again)
			}
			t.Partitions[i].RecordBatches = kept
			// kafka-go takes an empty answer below the high-water mark for a broken connection.
			if at := positions[topicPartition{t.Topic, answer.Partition}]; len(kept) == 0 && at >= 0 && at < answer.HighWatermark {
				t.Partitions[i].HighWatermark, t.Partitions[i].LastStableOffset = at, min(at, answer.LastStableOffset)
			}
		}
	}
	return again
}

func (c *session) take(p *partition, sh share, raw []byte, again map[string]bool) []byte {
	kept := []byte{} // librdkafka refuses null
	for b := range batches(raw) {
		i := slices.IndexFunc(sh.records, func(r *record) bool { return r.offset == b.first && !r.HasEnded() })
		switch {
		case i >= 0:
			r := sh.records[i]
			r.Bind(c.conn.ID)
			r.sentAt = time.Now()
			c.spell.add(r)
			r.sent[c], again[p.topic] = true, again[p.topic] || r.Count > 1
		case p.ofTest[b.first] && p.publishedIn(b.first, b.end) == 0:
			continue
		case b.end <= sh.from || b.first >= p.collected:
			continue
		case p.publishedIn(b.first, b.end) > 0:
			repeated := false
			for _, name := range sh.groups {
				g := p.group(name)
				repeated, g.sent = repeated || b.first < g.sent, max(g.sent, b.end)
				open, ok := g.open[c.process]
				if !ok {
					open.from = b.first
				}
				g.open[c.process] = span{min(open.from, b.first), max(open.to, b.end)}
			}
			again[p.topic] = again[p.topic] || repeated
		}
		kept = append(kept, b.raw...)
	}
	return kept
}
