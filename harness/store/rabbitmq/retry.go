package rabbitmq

import (
	"maps"
	"slices"
	"strconv"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/idemstorm/idemstorm/harness/store"
)

// A retry waits in a queue without consumers until it expires, and the broker then moves it on. The driver keeps the
// retries of the test's messages from those queues, and does to them what the broker would; see store.Retries.

// wayBack is how a message gets to a queue.
type wayBack struct {
	through []string // the queues in which it expires
	delay   time.Duration
}

// longestWay bounds the queues of a way, which may form a circle.
const longestWay = 8

// wayTo finds the way from some queues to another one; nil for none. expiration is the property of the message.
func (t *topology) wayTo(goal string, from []string, key, expiration string, depth int) *wayBack {
	if slices.Contains(from, goal) {
		return &wayBack{}
	}
	for _, name := range from {
		ttl, expires := t.queue(name).args[messageTTL].(int64)
		if own, err := strconv.ParseInt(expiration, 10, 64); err == nil && (!expires || own < ttl) {
			ttl, expires = own, true
		}
		if !expires || t.queue(name).consumed || depth == longestWay {
			continue
		}
		if way := t.wayTo(goal, t.deadLetters(name, key), key, "", depth+1); way != nil {
			return &wayBack{slices.Concat([]string{name}, way.through), way.delay + time.Duration(ttl)*time.Millisecond}
		}
	}
	return nil
}

// wayOfRejected is wayTo for a message that its queue gives up.
func (t *topology) wayOfRejected(queue, key string) *wayBack {
	_, key = t.envelope(queue, key)
	return t.wayTo(queue, t.deadLetters(queue, key), key, "", 0)
}

// recognise says what a message is that goes to some queues. The caller holds mu.
func (h *host) recognise(m store.Message, content amqp.Publishing, queues []string, key string) store.Publication {
	var way *wayBack
	p := h.Retries().Recognise(m, func(queue string) bool {
		way = h.wayTo(h.actual(queue), queues, key, content.Expiration, 0)
		return way != nil
	})
	if p.Fate == store.Returned {
		p.Native, p.Delay = way.travel(content)
	}
	return p
}

// returnRejected keeps a rejected message of the test if its dead letter would come back. The caller holds mu.
func (h *host) returnRejected(d *delivery) bool {
	if d.test == nil {
		return false
	}
	on := d.test.Handle.(*shelf)
	if on.rejected == nil {
		return false
	}
	m, content := d.test.Message, on.content
	content.Headers = withDeath(content.Headers, d.queue, "rejected")
	var delay time.Duration
	m.Native, delay = on.rejected.travel(content)
	h.Retries().Return(m.Operation, m, delay)
	return true
}

// celeryDue is the header with the time until which a worker of Celery holds a task back.
const celeryDue = "eta"

// travel returns a message as it is at the end of the way, and the time that it would have waited.
func (w *wayBack) travel(content amqp.Publishing) (amqp.Publishing, time.Duration) {
	content.Expiration, content.Headers = "", maps.Clone(content.Headers)
	for _, queue := range w.through {
		content.Headers = withDeath(content.Headers, queue, "expired")
	}
	text, _ := content.Headers[celeryDue].(string)
	due, err := time.Parse(time.RFC3339, text)
	if err != nil {
		return content, w.delay
	}
	content.Headers[celeryDue] = time.Now().UTC().Format("2006-01-02T15:04:05+00:00")
	return content, max(w.delay, time.Until(due))
}

// withDeath counts in the header x-death that a queue has given a message up. Consumers read their attempts there.
func withDeath(headers amqp.Table, queue, reason string) amqp.Table {
	latest := amqp.Table{"queue": queue, "reason": reason, "count": int64(1), "time": time.Now()}
	deaths := []any{latest}
	earlier, _ := headers["x-death"].([]any)
	for _, item := range earlier {
		if death, _ := item.(amqp.Table); death["queue"] == queue && death["reason"] == reason {
			count, _ := death["count"].(int64)
			latest["count"] = count + 1
		} else {
			deaths = append(deaths, item)
		}
	}
	with := amqp.Table{}
	maps.Copy(with, headers)
	with["x-death"] = deaths
	return with
}
