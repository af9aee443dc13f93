//go:build live

package rabbitmq

import (
	"fmt"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/idemstorm/idemstorm/harness/store"
)

func TestAMessageComesBackFromADelayQueueWithoutItsDelay(t *testing.T) {
	for name, passOn := range map[string]func(*client, amqp.Delivery){
		"published": func(c *client, d amqp.Delivery) {
			check(t, c.Publish("", "wait", false, false, amqp.Publishing{MessageId: d.MessageId, Headers: d.Headers, Body: d.Body}))
			check(t, d.Ack(false))
		},
		"rejected": func(_ *client, d amqp.Delivery) { check(t, d.Reject(false)) },
	} {
		h := newHost(t)
		c := connect(t, h, 1, nil)
		must(c.QueueDeclare("work", true, false, false, false, amqp.Table{deadLetterExchange: "", deadLetterKey: "wait"}))
		must(c.QueueDeclare("wait", true, false, false, false, amqp.Table{deadLetterExchange: "", deadLetterKey: "work", messageTTL: int32(7_200_000)}))
		messages, retries := c.consume("work", false), h.Retries()
		m := store.Message{Operation: "a", Queue: "work", ID: "key-1", Body: []byte(`{}`)}
		for attempt := range 3 {
			f := &store.Followed{Message: m, Identity: []string{m.ID}, IsWork: func(store.Output) bool { return false }}
			retries.Follow(f)
			settled := make(chan store.Settlement, 1)
			go func() { settled <- retries.End(f, must(h.Deliver(t.Context(), 1, retries.Next(m)))) }()
			d := receive(t, messages)
			if deaths, _ := d.Headers["x-death"].([]any); attempt > 0 {
				latest := deaths[0].(amqp.Table)
				same(t, fmt.Sprintln(name, latest["queue"], latest["count"]), fmt.Sprintln(name, "wait", attempt))
			}
			passOn(c, d)
			same(t, receive(t, settled), store.Settlement{Fate: store.Returned})
			same(t, time.Until(retries.Due("a")) > time.Hour, true)
		}
		same(t, published(t, h), "")
		same(t, backlog(t, h), 0)
	}
}

func TestARequestHasItsPropertiesAndItsReplyIsNoChange(t *testing.T) {
	h := newHost(t)
	c := connect(t, h, 1, nil)
	requests := c.consume("work", false)
	for _, headers := range []map[string]string{nil, {"reply_to": "answers", "correlation_id": "7", "content_type": "text/plain"}} {
		settled := make(chan store.Settlement, 1)
		go func() {
			s, _ := h.Deliver(t.Context(), 1, store.Message{Operation: fmt.Sprint(headers), Queue: "work", Headers: headers})
			settled <- s
		}()
		request := receive(t, requests)
		same(t, request.ReplyTo+request.CorrelationId+request.ContentType, headers["reply_to"]+headers["correlation_id"]+headers["content_type"])
		c.send(t, "", request.ReplyTo, "a reply")
		check(t, request.Ack(false))
		receive(t, settled)
		same(t, published(t, h), "")
	}
}
