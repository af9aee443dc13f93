//go:build live

package rabbitmq

import (
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

func TestCelerysControlTrafficIsKnownByItsStructure(t *testing.T) {
	const (
		heartbeat = `{"hostname":"celery@a","utcoffset":0,"pid":7,"clock":3,"timestamp":1.5,"type":"worker-heartbeat"}`
		command   = `{"method":"hello","arguments":{},"destination":null,"pattern":null,"matcher":null}`
	)
	ofEvent, ofCommand := amqp.Table{"hostname": "celery@a"}, amqp.Table{"clock": 1, "expires": 0}
	for name, c := range map[string]struct {
		exchange, kind string
		durable        bool
		headers        amqp.Table
		body           string
		isControl      bool
	}{
		"an event":                        {"watch", "topic", true, ofEvent, heartbeat, true},
		"a command":                       {"orders", "fanout", false, ofCommand, command, true},
		"a reply":                         {"answers", "direct", false, amqp.Table{"clock": 2, "ticket": "t"}, `{}`, true},
		"work under the name of events":   {"celeryev", "topic", true, ofEvent, `{"type":"paid"}`, false},
		"work under the name of commands": {"shop.pidbox", "fanout", false, nil, command, false},
		"a command that must not be lost": {"orders", "fanout", true, ofCommand, command, false},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHost(t)
			client := connect(t, h, 1, nil)
			check(t, client.ExchangeDeclare(c.exchange, c.kind, c.durable, false, false, false, nil))
			must(client.QueueDeclare("own", false, true, false, false, nil))
			check(t, client.QueueBind("own", "key", c.exchange, false, nil))
			own := client.consume("own", true)
			check(t, client.Publish(c.exchange, "key", false, false, amqp.Publishing{Headers: c.headers, Body: []byte(c.body)}))
			receive(t, own)
			if changes := published(t, h); (changes == "") != c.isControl {
				t.Errorf("the changes are %q", changes)
			}
			if c.isControl {
				same(t, client.steps(), "")
			}
			h.locked(func() {
				if h.feedsService("own") == c.isControl {
					t.Errorf("the backlog counts the queue: %t", c.isControl)
				}
			})
		})
	}
}
