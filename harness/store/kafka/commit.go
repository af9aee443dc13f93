package kafka

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/step"
)

// commit says that a group is done with the records of a partition below an offset.
type commit struct {
	group    string
	at       topicPartition
	offset   int64
	metadata *string
}

type topicPartition struct {
	topic     string
	partition int32
}

// covered returns the test's records that a commit acknowledges. A record that this process has not fetched is none of
// them, whatever its offset. The caller holds mu.
func (c *session) covered(k commit) (records []*record) {
	for _, r := range c.server.partition(k.at.topic, k.at.partition).open() {
		if r.Process == c.process && len(r.sent) > 0 && r.offset < k.offset && !r.committed[k.group] {
			records = append(records, r)
		}
	}
	return records
}

// acknowledgement is the step of some commits; nil if they acknowledge no message, as most of those of a timer do. It
// also returns the test's records that depend on them.
func (c *session) acknowledgement(commits []commit, inTransaction bool) (_ *step.Step, records []*record) {
	c.server.mu.Lock()
	defer c.server.mu.Unlock()
	topics := map[string]bool{}
	for _, k := range commits {
		p, covered := c.server.partition(k.at.topic, k.at.partition), c.covered(k)
		open := p.group(k.group).open[c.process]
		records = append(records, covered...)
		// The commit of a timer is anticipated, so only chance would put it among the steps.
		if len(covered) > 0 && len(c.server.timer.known()) == 0 || p.publishedIn(open.from, min(open.to, k.offset)) > 0 {
			topics[k.at.topic] = true
		}
	}
	if len(topics) == 0 {
		return nil, records
	}
	return c.steps(inTransaction).Acknowledge(list(topics)), records
}

func list(topics map[string]bool) string { return strings.Join(slices.Sorted(maps.Keys(topics)), ", ") }

// apply takes in commits that the cluster has accepted. The caller holds mu.
func (c *session) apply(commits []commit) {
	for _, k := range commits {
		for _, r := range c.covered(k) {
			r.committed[k.group] = true
		}
		g := c.server.partition(k.at.topic, k.at.partition).group(k.group)
		if open := g.open[c.process]; k.offset < open.to {
			g.open[c.process] = span{max(open.from, k.offset), open.to}
		} else {
			delete(g.open, c.process)
		}
		// A process may still hold an old offset for a partition on which another one has worked since.
		if !c.isTaken(g) && k.offset >= g.committed {
			g.committed, g.metadata = k.offset, k.metadata
		}
	}
}

// settle ends the deliveries that all groups of the process have committed. If the commit was cut off, the others are
// lost: the client may send it again, but a rebalance may just as well come first.
func (c *session) settle(records []*record, cut bool) {
	c.server.mu.Lock()
	defer c.server.mu.Unlock()
	for _, r := range records {
		if c.hasCommitted(r) {
			c.server.timer.noteDelay(time.Since(r.sentAt))
			r.Settle(store.Acknowledged, "")
		} else if cut {
			r.Settle(store.Lost, "")
		}
	}
	c.server.wake()
}

// hasCommitted reports whether all groups of the process are done with a record. The caller holds mu.
func (p *path) hasCommitted(r *record) bool {
	owes := func(group string) bool { return !r.committed[group] }
	return len(r.committed) > 0 && !slices.ContainsFunc(p.groups(r.Queue, true), owes)
}

// keepCommits settles the records whose commit has taken effect, although its step has not ended. They are not lost
// with the process. The caller holds mu.
func (p *path) keepCommits() {
	for _, t := range p.server.topics {
		for _, part := range t.partitions {
			for _, r := range part.open() {
				if r.Process == p.process && p.hasCommitted(r) {
					r.Settle(store.Acknowledged, "")
				}
			}
		}
	}
}

func (c *session) commitOffsets(req *kmsg.OffsetCommitRequest) (kmsg.Response, error) {
	var commits []commit
	for _, t := range req.Topics {
		for _, p := range t.Partitions {
			commits = append(commits, commit{req.Group, topicPartition{t.Topic, p.Partition}, p.Offset, p.Metadata})
		}
	}
	c.hear(req.MemberID, false)
	req.Group = c.private(req.Group)
	arrived := time.Now()
	st, records := c.acknowledgement(commits, false)
	resp, err := c.pass(st, req, func(resp kmsg.Response) error {
		for _, t := range resp.(*kmsg.OffsetCommitResponse).Topics {
			for _, p := range t.Partitions {
				commits = without(commits, topicPartition{t.Topic, p.Partition}, p.ErrorCode)
			}
		}
		if c.apply(commits); len(records) > 0 {
			c.learnWork(arrived)
		}
		return nil
	})
	c.settle(records, err != nil)
	return resp, err
}

// without leaves out the commit of a partition if the cluster has refused it.
func without(commits []commit, at topicPartition, code int16) []commit {
	return slices.DeleteFunc(commits, func(k commit) bool { return code != 0 && k.at == at })
}

// fetchOffsets answers with the offsets that the processes share.
func (c *session) fetchOffsets(req *kmsg.OffsetFetchRequest) kmsg.Response {
	s := c.server
	s.mu.Lock()
	defer s.mu.Unlock()
	if req.Topics == nil { // asks for all
		for name, t := range s.topics {
			known := kmsg.OffsetFetchRequestTopic{Topic: name}
			for number, p := range t.partitions {
				if p.groups[req.Group] != nil {
					known.Partitions = append(known.Partitions, number)
				}
			}
			if len(known.Partitions) > 0 {
				req.Topics = append(req.Topics, known)
			}
		}
	}
	resp := req.ResponseKind().(*kmsg.OffsetFetchResponse)
	for _, t := range req.Topics {
		answer := kmsg.OffsetFetchResponseTopic{Topic: t.Topic}
		for _, number := range t.Partitions {
			a := kmsg.NewOffsetFetchResponseTopicPartition()
			a.Partition, a.Offset, a.Metadata = number, -1, new("")
			// A service's groups have offsets from before the test, so auto.offset.reset concerns only those that come late.
			p := s.partition(t.Topic, number)
			if p.groups[req.Group] != nil || len(p.groups) == 0 || len(p.published) == 0 {
				g := p.group(req.Group)
				if a.Offset = g.committed; g.metadata != nil {
					a.Metadata = g.metadata
				}
			}
			answer.Partitions = append(answer.Partitions, a)
		}
		resp.Topics = append(resp.Topics, answer)
	}
	return resp
}
