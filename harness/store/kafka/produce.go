package kafka

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/idemstorm/idemstorm/harness/store/step"
)

// transaction is an open transaction of a producer. The cluster has its records.
type transaction struct {
	heardOn *session
	commits []commit
	conn    uint64 // on which it began
}

// own makes a step one of the transaction, which a client spreads over several connections. Both may be nil.
func (t *transaction) own(st *step.Step) *step.Step {
	if t != nil && st != nil {
		st.Conn = t.conn
	}
	return st
}

// transaction finds or begins the transaction of an id, and makes the id private.
func (c *session) transaction(id *string) *transaction {
	c.server.mu.Lock()
	defer c.server.mu.Unlock()
	t := c.transactions[*id]
	if t == nil {
		t = &transaction{conn: c.conn.ID}
		c.transactions[*id] = t
	}
	t.heardOn, *id = c, c.private(*id)
	return t
}

func (c *session) produce(req *kmsg.ProduceRequest) (kmsg.Response, error) {
	var open *transaction
	if req.TransactionID != nil && *req.TransactionID != "" {
		open = c.transaction(req.TransactionID)
	}
	silent := req.Acks == 0
	if silent {
		req.Acks = 1 // the step ends when the records are in the log
	}
	topics := map[string]bool{}
	for _, t := range req.Topics {
		topics[t.Topic] = true
	}
	resp, err := c.pass(open.own(c.steps(open != nil).Publish(list(topics))), req, func(kmsg.Response) error {
		for _, t := range req.Topics {
			for _, p := range t.Partitions {
				c.server.partition(t.Topic, p.Partition).behind = true
			}
		}
		return c.server.collect()
	})
	if silent {
		return nil, err
	}
	return resp, err
}

func (c *session) initProducer(req *kmsg.InitProducerIDRequest) (kmsg.Response, error) {
	if req.TransactionalID == nil || *req.TransactionalID == "" {
		req.TransactionalID = nil
		return c.forward(req)
	}
	id := *req.TransactionalID
	req.TransactionalID = new(c.private(id))
	return c.pass(nil, req, func(kmsg.Response) error {
		delete(c.transactions, id) // the cluster has aborted it
		return c.evict()
	})
}

// commitOffsetsLater adds offsets to a transaction.
func (c *session) commitOffsetsLater(req *kmsg.TxnOffsetCommitRequest) (kmsg.Response, error) {
	var commits []commit
	for _, t := range req.Topics {
		for _, p := range t.Partitions {
			commits = append(commits, commit{req.Group, topicPartition{t.Topic, p.Partition}, p.Offset, p.Metadata})
		}
	}
	open := c.transaction(&req.TransactionalID)
	req.Group = c.private(req.Group)
	st, _ := c.acknowledgement(commits, true)
	return c.pass(open.own(st), req, func(resp kmsg.Response) error {
		for _, t := range resp.(*kmsg.TxnOffsetCommitResponse).Topics {
			for _, p := range t.Partitions {
				commits = without(commits, topicPartition{t.Topic, p.Partition}, p.ErrorCode)
			}
		}
		open.commits = append(open.commits, commits...)
		return nil
	})
}

func (c *session) endTransaction(req *kmsg.EndTxnRequest) (kmsg.Response, error) {
	id := req.TransactionalID
	open := c.transaction(&req.TransactionalID)
	c.server.mu.Lock()
	commits := open.commits
	c.server.mu.Unlock()
	st := c.steps(false).Abort()
	acknowledgement, records := c.acknowledgement(commits, false)
	if req.Commit {
		if st = c.steps(false).Commit(); acknowledgement != nil {
			st.Role, st.Queue = step.Acknowledges, acknowledgement.Queue
		}
	}
	resp, err := c.pass(open.own(st), req, func(resp kmsg.Response) error {
		if resp.(*kmsg.EndTxnResponse).ErrorCode == 0 {
			if delete(c.transactions, id); req.Commit {
				c.apply(commits)
			}
		}
		return c.server.collect()
	})
	// A cut loses nothing: the client sends this again, and Kafka gives no other consumer the offsets meanwhile.
	c.settle(records, false)
	return resp, err
}
