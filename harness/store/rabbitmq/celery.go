package rabbitmq

import (
	"bytes"
	"slices"

	"github.com/idemstorm/idemstorm/harness/store"
)

// Celery's workers watch each other with events, commands and replies. This control traffic comes on timers and does no
// work, so it makes neither steps nor changes. The names of its exchanges are settings, so they prove nothing.

// controlShape is the structure of one kind of control message.
type controlShape struct {
	exchangeKind string
	transient    bool     // the exchange must not be durable
	headers      []string // that the message has
	members      []string // of its body; JSON, pickle and msgpack all spell them out
}

var controlShapes = []controlShape{
	{ // an event, or a list of events: publish in celery/events/dispatcher.py
		exchangeKind: "topic", headers: []string{"hostname"},
		members: []string{"type", "hostname", "utcoffset", "pid", "clock", "timestamp"},
	},
	{ // a command: _publish in kombu/pidbox.py
		exchangeKind: "fanout", transient: true, headers: []string{"clock", "expires"},
		members: []string{"method", "arguments", "destination"},
	},
	{ // a reply: _publish_reply in the same file
		exchangeKind: "direct", transient: true, headers: []string{"clock", "ticket"},
	},
}

func (s controlShape) fits(e *exchange, m store.Message) bool {
	lacksHeader := func(name string) bool { return m.Headers[name] == "" }
	lacksMember := func(name string) bool { return !bytes.Contains(m.Body, []byte(name)) }
	return e.kind == s.exchangeKind && (e.transient || !s.transient) &&
		!slices.ContainsFunc(s.headers, lacksHeader) && !slices.ContainsFunc(s.members, lacksMember)
}

// carriesControl reports whether a message that passes the exchange is control traffic, and notes the answer. The caller
// holds host.mu.
func (e *exchange) carriesControl(m store.Message) bool {
	is := slices.ContainsFunc(controlShapes, func(s controlShape) bool { return s.fits(e, m) })
	e.control, e.work = e.control || is, e.work || !is
	return is
}

// getsOnlyControl reports whether all exchanges of a queue have carried control traffic, and nothing else.
func (t *topology) getsOnlyControl(queue string) (only bool) {
	for _, b := range t.bindings {
		if b.to == queue && !b.toExchange {
			if only = t.exchange(b.from).control && !t.exchange(b.from).work; !only {
				return false
			}
		}
	}
	return only
}
