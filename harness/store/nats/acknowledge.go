package nats

import (
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/step"
)

// What a process may say of a message. An empty body is an ack, too.
const (
	ack        = "+ACK"
	ackAndNext = "+NXT" // may be followed by a pull request
	nak        = "-NAK" // may be followed by a delay
	inProgress = "+WPI"
	terminate  = "+TERM" // may be followed by a reason
)

// fates are those of the words that settle a message.
var fates = map[string]store.Fate{
	"": store.Acknowledged, ack: store.Acknowledged, "+OK": store.Acknowledged, ackAndNext: store.Acknowledged,
	nak: store.Returned, terminate: store.Discarded,
}

// acknowledge takes a message to the subject that a delivery has named for its reply.
func (c *session) acknowledge(r receipt, m message) error {
	s := c.server
	word, detail, _ := strings.Cut(strings.TrimSpace(string(m.body)), " ")
	s.mu.Lock()
	d := s.ofTest[m.subject]
	k := s.consumers[r.consumer]
	if d == nil && k != nil {
		d = k.unsettled[r]
	}
	if d != nil && !d.sentAt.IsZero() && fates[word] != "" {
		s.longest = max(s.longest, time.Since(d.sentAt))
	}
	late := d == nil || d.offer != nil && d.offer.HasEnded() // the message has come again, or will
	s.mu.Unlock()

	done := false
	do := func() (err error) {
		if k != nil && (d == nil || d.offer == nil) { // the server has the test's messages acknowledged already
			told := message{subject: m.subject, body: m.body}
			if word == ackAndNext {
				told.body = nil
			}
			_, err = c.request(told)
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		if done = err == nil; !late && d.offer != nil && !d.offer.HasEnded() && fates[word] == store.Acknowledged {
			d.offer.done[d.from] = true // for Revoke, if the process is killed before this step has ended
		}
		return err
	}
	passed := late && do() == nil || !late && c.pass(c.settling(d, fates[word]), do)
	if done && !late {
		if d.offer != nil && word == nak {
			s.Retries().Delay(d.offer.Operation, time.Duration(gjson.Get(detail, "delay").Int()))
		}
		s.mu.Lock()
		s.settle(d, fates[word], detail != "")
		s.mu.Unlock()
	}
	switch {
	case !passed:
		return errCut
	case word == ackAndNext:
		return c.pull(r.consumer, message{subject: apiPrefix + nextMethod + r.consumer, reply: m.reply, body: []byte(detail)})
	}
	c.answer(m.reply, message{})
	return nil
}

// settling is the step that gives a message its fate; "" for one that is in progress.
func (c *session) settling(d *delivery, fate store.Fate) *step.Step {
	switch fate {
	case store.Acknowledged:
		return c.steps().Acknowledge(d.subject)
	case "": // a timer may send it, so it is never held
		return &step.Step{Store: name, Conn: c.conn.ID, Setup: true, Text: "IN PROGRESS to " + d.subject}
	}
	return c.steps().Reject(d.subject, fate == store.Returned)
}

// settle ends a delivery. With the ack policy all, an ack covers the earlier ones too. The caller holds mu.
func (s *server) settle(d *delivery, fate store.Fate, delayed bool) {
	k := d.from
	if fate == "" {
		d.progress = time.Now()
		return
	}
	covered := []*delivery{d}
	if fate == store.Acknowledged && k.config.AckPolicy == "all" {
		covered = append(covered, s.sentBefore(d)...)
	}
	for _, d := range covered {
		switch o := d.offer; {
		case o == nil && fate == store.Returned && delayed:
			d.delayed = true
		case o == nil:
			delete(k.unsettled, d.receipt)
		case fate != store.Acknowledged:
			o.Settle(fate, "")
		case !o.HasEnded():
			if o.done[k] = true; !s.isOwed(o) {
				o.Settle(fate, "")
			}
		}
	}
	s.wake()
}

// sentBefore returns the earlier deliveries from the same consumer to the same connection.
func (s *server) sentBefore(last *delivery) (earlier []*delivery) {
	add := func(d *delivery) {
		if d != nil && d.to == last.to && !d.sentAt.IsZero() && d.sentAt.Before(last.sentAt) {
			earlier = append(earlier, d)
		}
	}
	for _, o := range s.open() {
		add(o.given[last.from])
	}
	for _, d := range last.from.unsettled {
		add(d)
	}
	return earlier
}

// isOwed reports whether a consumer of the process has yet to acknowledge a message.
func (s *server) isOwed(o *offer) bool {
	for _, k := range s.consumersOf(o.Process, o.Queue) {
		if !o.done[k] {
			return true
		}
	}
	return false
}
