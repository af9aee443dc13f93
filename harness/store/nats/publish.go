package nats

import (
	"cmp"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/step"
)

// pubAck is how a stream answers a publisher.
type pubAck struct {
	Sequence  uint64 `json:"seq"`
	Duplicate bool   `json:"duplicate"` // it has dropped the message, because it has one with that id
}

// route takes a PUB of the process. In NATS, that is also how a client pulls, acknowledges, and manages streams.
func (c *session) route(m message) error {
	if r, ok := parseReceipt(m.subject); ok {
		return c.acknowledge(r, m)
	}
	method, isAPI := strings.CutPrefix(m.subject, apiPrefix)
	if id, ok := strings.CutPrefix(method, nextMethod); isAPI && ok {
		return c.pull(id, m)
	}
	switch stream := readsFrom(method); {
	case isAPI && stream != "" && !gjson.GetBytes(m.body, "batch").Exists(): // a batch has many answers
		return c.get(stream, m)
	case isAPI:
		return c.manage(method, m)
	case strings.HasPrefix(m.subject, "$JS."), strings.HasPrefix(m.subject, "$SYS."), c.isAnswer(m.subject):
		return c.up.write(publication(m))
	}
	return c.publish(m)
}

// isAnswer reports whether a subject is the reply of a request that the connection has received.
func (c *session) isAnswer(subject string) bool {
	c.server.mu.Lock()
	defer c.server.mu.Unlock()
	owed := c.owes[subject]
	delete(c.owes, subject)
	return owed || strings.HasPrefix(subject, "_INBOX.")
}

func (c *session) publish(m message) error {
	s, fields := c.server, m.fields()
	// Only these headers tell a publisher that needs a stream from a request to another service.
	if named := fields["Nats-Expected-Stream"]; m.reply != "" && (named != "" || fields[idHeader] != "") {
		s.supply(c.ctx, cmp.Or(named, spareStream), []string{m.subject})
	}
	s.mu.Lock()
	stream, isStored := s.streamOf(m.subject)
	s.mu.Unlock()
	id := fields[idHeader]
	delete(fields, idHeader)
	published := store.Publication{Message: store.Message{Queue: m.subject, ID: id, Headers: fields, Body: m.body}}
	st, add := c.steps().Publish(m.subject), func() { s.Add(published) }
	if bucket, key, ok := parseKey(m.subject); ok && isStored {
		st, add = c.keyStep("PUT", bucket, true), func() {
			s.mu.Lock()
			defer s.mu.Unlock()
			s.buckets.write(bucket, key, m)
		}
		st.Text += " " + key
	} else if published = s.Retries().Recognise(published.Message, nil); published.Fate == store.Returned {
		marked := m.fields()
		marked[testHeader] = "true" // only the next attempt delivers it
		m.header = encodeHeader("", marked)
	}
	if isStored && id != "" {
		m.header = withLife(m.header, s.ids.LifeOf(stream.Name+" "+id, true))
	}
	var answer message
	answers := isStored && !stream.NoAck
	passed := c.pass(st, func() (err error) {
		if !answers {
			add()
			return c.up.write(publication(m))
		}
		var ack pubAck
		if answer, err = c.request(m); err == nil && decode(answer, &ack) == nil && !ack.Duplicate {
			add()
		}
		return err
	})
	if !passed {
		return errCut
	}
	if answers {
		c.answer(m.reply, answer)
	}
	return nil
}

// readsFrom returns the stream from which a method of the API reads a message; "" if it reads none.
func readsFrom(method string) string {
	for _, prefix := range []string{"DIRECT.GET.", "STREAM.MSG.GET."} {
		if rest, ok := strings.CutPrefix(method, prefix); ok {
			stream, _, _ := strings.Cut(rest, ".")
			return stream
		}
	}
	return ""
}

// get reads one message of a stream, as a key-value bucket does for a key.
func (c *session) get(stream string, m message) error {
	var answer message
	if !c.pass(c.keyStep("GET", strings.TrimPrefix(stream, "KV_"), false), func() (err error) {
		answer, err = c.request(m)
		return err
	}) {
		return errCut
	}
	c.answer(m.reply, answer)
	return nil
}

func (c *session) keyStep(verb, bucket string, writes bool) *step.Step {
	text := verb + " " + bucket
	return &step.Step{
		Store: name, Conn: c.conn.ID, Text: text, Form: text, Writes: writes,
		Footprint: step.Touching(name+" "+bucket, writes),
	}
}
