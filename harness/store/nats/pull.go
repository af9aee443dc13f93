package nats

import (
	"bytes"
	"encoding/json"
	"slices"
	"strconv"
	"time"
)

const (
	nextMethod = "CONSUMER.MSG.NEXT."
	// linger is how long a pull request that need not wait stays open for messages that are on their way.
	linger = 20 * time.Millisecond
)

// pull is the request of a process for messages. Batch and MaxBytes count down.
type pull struct {
	Batch     int           `json:"batch"`
	MaxBytes  int           `json:"max_bytes"`
	Expires   time.Duration `json:"expires"`
	NoWait    bool          `json:"no_wait"`
	Heartbeat time.Duration `json:"idle_heartbeat"`

	by         *session
	reply      string
	served     bool
	ends, beat time.Time // zero for never
}

// parsePull reads the body of a request: nothing, a number, or an object.
func parsePull(body []byte) *pull {
	p := &pull{}
	if n, err := strconv.Atoi(string(bytes.TrimSpace(body))); err == nil {
		p.Batch = n
	} else {
		_ = json.Unmarshal(body, p) // anything else asks for one message
	}
	p.Batch = max(p.Batch, 1)
	return p
}

// pull takes a pull request, unless it is the server's to answer.
func (c *session) pull(id string, m message) error {
	s := c.server
	s.mu.Lock()
	k := s.consumers[id]
	if k != nil {
		c.pulled[k] = true
	}
	if k == nil || k.pushes() || !k.acknowledges() {
		s.mu.Unlock()
		c.lookFor(id)
		return c.up.write(publication(m))
	}
	defer s.mu.Unlock()
	p, now := parsePull(m.body), time.Now()
	p.by, p.reply = c, m.reply
	if p.Expires > 0 {
		p.ends = now.Add(p.Expires)
	} else if p.NoWait {
		p.ends = now.Add(linger)
	}
	if p.Heartbeat > 0 {
		p.beat = now.Add(p.Heartbeat)
	}
	k.pulls = append(k.pulls, p)
	s.wake()
	if k.used {
		return nil
	}
	// The driver takes all messages from now on, as far as max_ack_pending lets it.
	k.used = true
	return s.pullOne(k)
}

// pullOne asks the server for the next message of a consumer.
func (s *server) pullOne(k *consumer) error {
	return s.own.write(publication(message{subject: apiPrefix + nextMethod + k.id, reply: s.own.pullInbox(k.id)}))
}

// pulled takes what the server answers to pullOne.
func (s *server) pulled(m message) {
	r, ok := parseReceipt(m.reply)
	s.mu.Lock()
	defer s.mu.Unlock()
	k := s.consumers[r.consumer]
	if !ok || k == nil { // the consumer was deleted
		return
	}
	if d := s.receive(k, r, m); d != nil {
		k.waiting = append(k.waiting, d)
		s.wake()
	}
	_ = s.pullOne(k) // fails only when the store closes
}

// The caller of all that follows holds mu.

// openPull returns the oldest request of a connection whose client still listens; nil for none.
func (k *consumer) openPull(c *session) *pull {
	for _, p := range k.pulls {
		if p.by == c && c.subscriber(p.reply) != "" {
			return p
		}
	}
	return nil
}

// serve answers a request with a message. A request with a time-out then ends soon, since some clients work on a batch
// only when it is complete or has timed out.
func (k *consumer) serve(p *pull, m message) {
	p.by.sendTo(p.reply, m)
	p.served, p.Batch = true, p.Batch-1
	if !p.ends.IsZero() {
		p.ends = time.Now().Add(linger)
	}
	size := len(m.subject) + len(m.reply) + len(m.header) + len(m.body)
	full := p.MaxBytes > 0 && p.MaxBytes <= size
	if p.MaxBytes = max(0, p.MaxBytes-size); full && p.Batch > 0 {
		p.end("409 Message Size Exceeds MaxBytes")
	}
	if full || p.Batch == 0 {
		k.pulls = slices.DeleteFunc(k.pulls, func(other *pull) bool { return other == p })
	}
}

// end tells the client that it gets no more for this request.
func (p *pull) end(status string) {
	p.by.sendTo(p.reply, message{subject: p.reply, header: encodeHeader(status, map[string]string{
		"Nats-Pending-Messages": strconv.Itoa(p.Batch), "Nats-Pending-Bytes": strconv.Itoa(p.MaxBytes),
	})})
}

func (k *consumer) endPulls(status string) {
	for _, p := range k.pulls {
		p.end(status)
	}
	k.pulls = nil
}

// tendPulls ends the requests whose time is over, and sends the heartbeats of the others.
func (k *consumer) tendPulls(now time.Time) {
	k.pulls = slices.DeleteFunc(k.pulls, func(p *pull) bool {
		over := !p.ends.IsZero() && now.After(p.ends)
		switch {
		case p.by.subscriber(p.reply) == "" || p.by.gone():
			return true
		case over && p.NoWait && !p.served:
			p.end("404 No Messages")
		case over:
			p.end("408 Request Timeout")
		case !p.beat.IsZero() && now.After(p.beat):
			p.beat = now.Add(p.Heartbeat)
			p.by.sendTo(p.reply, message{subject: p.reply, header: encodeHeader("100 Idle Heartbeat", nil)})
		}
		return over
	})
}
