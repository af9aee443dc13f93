package sqs

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/step"
)

// lookEvery is how often a long poll looks for messages whose time has come.
const lookEvery = 50 * time.Millisecond

func (p *path) receive(ctx context.Context, q *queue, c *call) (any, error) {
	p.mu.Lock()
	life, polls := p.life, p.polls
	polls[q.name]++
	q.consumed = true
	p.notePoll(q)
	over := time.After(q.seconds(c.WaitTimeSeconds, "ReceiveMessageWaitTimeSeconds"))
	p.mu.Unlock()
	defer func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		polls[q.name]--
	}()
	for {
		p.mu.Lock()
		if p.life != life {
			p.mu.Unlock()
			return object{}, nil
		}
		taken, changed := p.take(q, c), p.changed
		p.mu.Unlock()
		if len(taken) > 0 {
			return p.handOver(ctx, q, c, taken)
		}
		select {
		case <-changed:
		case <-time.After(lookEvery):
		case <-over:
			return object{}, nil
		case <-ctx.Done():
			return nil, errCut
		}
	}
}

// take reserves the messages for one answer. The caller holds mu.
func (p *path) take(q *queue, c *call) (taken []*message) {
	p.endTimeouts(q)
	most := 1
	if c.MaxNumberOfMessages != nil {
		most = int(*c.MaxNumberOfMessages)
	}
	busy := map[string]bool{} // groups with an earlier message that this answer does not have
	for _, m := range slices.Clone(q.messages) {
		switch {
		case len(taken) == most:
			return taken
		case m.delivery != nil: // the test decides which process gets it, and when
			if m.holder != nil || m.delivery.Process != p.process {
				continue
			}
		case m.only != nil: // its group is busy with the same message
			if m.only != p {
				continue
			}
		case m.holder != nil, time.Now().Before(m.visibleAt), busy[m.group]:
			busy[m.group] = q.isFIFO()
			continue
		case p.redrive(q, m):
			continue
		}
		m.holder, m.only, m.heldAt, m.receipt = p, nil, time.Time{}, uuid.NewString()
		taken = append(taken, m)
	}
	return taken
}

// handOver is the step that delivers the messages. If the answer is lost, their visibility time-out ends at once.
func (p *path) handOver(ctx context.Context, q *queue, c *call, taken []*message) (any, error) {
	p.mu.Lock()
	again, receipts := taken[0].receives > 0, map[*message]string{}
	for _, m := range taken {
		receipts[m] = m.receipt
	}
	delivery := steps.Deliver(q.name, again)
	p.held[delivery] = taken
	p.mu.Unlock()
	err := p.pass(ctx, delivery, func() {})
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.held, delivery)
	var list []object
	for _, m := range taken {
		switch {
		case m.holder != p || m.receipt != receipts[m]: // it was taken back meanwhile
		case err != nil:
			p.giveBack(q, m, store.Lost)
		default:
			m.receives++
			m.heldAt, m.overlaps = time.Now(), p.polls[q.name] > 1
			m.firstAt, m.visibleAt = cmp.Or(m.firstAt, m.heldAt), m.heldAt.Add(q.seconds(c.VisibilityTimeout, "VisibilityTimeout"))
			list = append(list, m.received(q, c))
		}
	}
	return object{"Messages": list}, err
}

// Repeat implements store.Repeater. The other process gets a copy, as if the visibility time-out had ended. Each of
// the two is in the backlog until its holder has deleted it.
func (s *server) Repeat(delivery *step.Step, process int) (repeated bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, m := range s.held[delivery] {
		if to := s.paths[process]; to != nil && m.delivery == nil {
			second := *m
			second.only, second.holder, second.receipt, second.receives = to, nil, "", m.receives+1
			s.queue(delivery.Queue).add(&second)
			repeated = true
		}
	}
	s.wake()
	return repeated
}

// held finds the message that a receipt is for; nil if it is deleted, or was received again. The caller holds mu.
func (q *queue) held(receipt string) *message {
	if i := slices.IndexFunc(q.messages, func(m *message) bool { return m.receipt == receipt }); i >= 0 && receipt != "" {
		return q.messages[i]
	}
	return nil
}

// delete succeeds for any receipt, as SQS does for one that is no longer the newest.
func (p *path) delete(ctx context.Context, q *queue, entries []entry) ([]outcome, error) {
	var deleted []message
	err := p.pass(ctx, steps.Acknowledge(q.name), func() {
		for _, e := range entries {
			m := q.held(e.ReceiptHandle)
			if m == nil {
				continue
			}
			p.habits.learn(m)
			q.remove(m)
			deleted = append(deleted, *m)
		}
	})
	for _, m := range deleted {
		if m.delivery != nil {
			m.delivery.Settle(store.Acknowledged, "")
		}
	}
	return make([]outcome, len(entries)), err
}

// changeVisibility is a step only if it gives a message back.
func (p *path) changeVisibility(ctx context.Context, q *queue, entries []entry) ([]outcome, error) {
	returns := func(e entry) bool { return e.VisibilityTimeout == nil || *e.VisibilityTimeout == 0 }
	passed, err := true, error(nil)
	if slices.ContainsFunc(entries, returns) {
		passed = false
		err = p.pass(ctx, steps.Reject(q.name, true), func() { passed = true })
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, e := range entries {
		switch m := q.held(e.ReceiptHandle); {
		case !passed, m == nil, m.holder == nil:
		case returns(e):
			m.visibleAt = time.Now()
			p.giveBack(q, m, store.Returned)
		default:
			m.visibleAt = time.Now().Add(q.seconds(e.VisibilityTimeout, ""))
		}
	}
	return make([]outcome, len(entries)), err
}
