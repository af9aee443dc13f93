//go:build live

package rabbitmq

import (
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

func TestARewindBringsBackTheMessagesThatWaited(t *testing.T) {
	h, ctx := newHost(t), t.Context()
	h.expectQueue("dead")
	check(t, h.control.publish(ctx, "dead", amqp.Publishing{MessageId: "early"}))
	saved := must(h.Checkpoint(ctx))
	for range 2 {
		check(t, h.control.publish(ctx, "dead", amqp.Publishing{MessageId: "late"}))
		must(saved.Rewind(ctx))
		check(t, h.control.do(func(ch *amqp.Channel) error {
			d, _, err := ch.Get("dead", true)
			same(t, d.MessageId, "early")
			same(t, d.MessageCount, 0)
			return err
		}))
	}
}
