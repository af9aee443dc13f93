package rabbitmq

import (
	"context"
	"fmt"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/broker"
)

// Checkpoint implements store.Rewinder. A rewind purges the queues, and publishes again what waits in them now.
func (h *host) Checkpoint(ctx context.Context) (store.Checkpoint, error) {
	if !h.isOurs() {
		return nil, store.ErrCannotRewind
	}
	backlog, err := h.Backlog(ctx)
	if err != nil {
		return nil, err
	}
	waiting := map[string][]amqp.Publishing{}
	if err := h.eachQueue(func(ch *amqp.Channel, name string) (err error) {
		waiting[name], err = peek(ch, name)
		return err
	}); err != nil {
		return nil, err
	}
	return broker.Checkpoint(&h.Deliveries, &h.Published, func(ctx context.Context) error {
		if err := broker.AwaitSettled(ctx, func() (bool, error) { // the messages of a killed process may be on their way back
			if err := h.eachQueue(h.purge); err != nil {
				return false, err
			}
			left, err := h.Backlog(ctx)
			return left <= backlog, err
		}); err != nil {
			return err
		}
		for name, messages := range waiting {
			for _, m := range messages {
				h.locked(func() { h.expect(name) })
				if err := h.control.publish(ctx, name, m); err != nil {
					return fmt.Errorf("put a message back into %s: %w", name, err)
				}
			}
		}
		return nil
	}), nil
}

// eachQueue visits the queues of the service that another connection may read and purge.
func (h *host) eachQueue(visit func(ch *amqp.Channel, name string) error) error {
	var names []string
	h.locked(func() {
		for name, q := range h.queues {
			if q.origin != unknown && !q.exclusive && q.args[queueType] != "stream" && !h.getsOnlyControl(name) {
				names = append(names, name)
			}
		}
	})
	for _, name := range names {
		err := h.control.do(func(ch *amqp.Channel) error { return visit(ch, name) })
		if err != nil && !isRefusal(err, amqp.NotFound, amqp.ResourceLocked) {
			return fmt.Errorf("queue %s: %w", name, err)
		}
	}
	return nil
}

func (h *host) purge(ch *amqp.Channel, queue string) error {
	n, err := ch.QueuePurge(queue, false)
	h.locked(func() {
		for range n {
			h.arrived(queue)
		}
	})
	return err
}

// peek reads the messages that wait in a queue, and leaves them there.
func peek(ch *amqp.Channel, queue string) (messages []amqp.Publishing, err error) {
	var last uint64
	q, err := ch.QueueDeclarePassive(queue, false, false, false, false, nil)
	for range q.Messages {
		d, found, err := ch.Get(queue, false)
		if err != nil {
			return nil, err
		} else if !found {
			break
		}
		last, messages = d.DeliveryTag, append(messages, amqp.Publishing{
			Headers: d.Headers, ContentType: d.ContentType, ContentEncoding: d.ContentEncoding, DeliveryMode: d.DeliveryMode,
			Priority: d.Priority, CorrelationId: d.CorrelationId, ReplyTo: d.ReplyTo, Expiration: d.Expiration,
			MessageId: d.MessageId, Timestamp: d.Timestamp, Type: d.Type, AppId: d.AppId, Body: d.Body,
		})
	}
	if last == 0 {
		return nil, err
	}
	if err := ch.Nack(last, true, true); err != nil {
		return nil, err
	}
	_, err = ch.QueueDeclarePassive(queue, false, false, false, false, nil) // is answered when they are back
	return messages, err
}
