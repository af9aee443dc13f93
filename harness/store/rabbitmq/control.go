package rabbitmq

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"slices"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/idemstorm/idemstorm/harness/wire"
)

// control is the driver's own connection to the broker. It passes no proxy.
type control struct {
	socket net.Conn
	conn   *amqp.Connection

	mu   sync.Mutex
	idle []*amqp.Channel
}

func dialControl(ctx context.Context, u amqp.URI) (c *control, err error) {
	c = &control{}
	c.conn, err = amqp.DialConfig(u.String(), amqp.Config{
		TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, // the broker is on this machine
		Dial: func(network, addr string) (socket net.Conn, err error) {
			if c.socket, err = (&net.Dialer{Timeout: wire.DialTimeout}).DialContext(ctx, network, addr); err != nil {
				return nil, err
			}
			return c.socket, c.socket.SetDeadline(time.Now().Add(wire.DialTimeout)) // the library ends it after the log-in
		},
	})
	return c, err
}

// do lends a channel with confirms. The broker closes a channel at each error, and so each caller has its own.
func (c *control) do(with func(*amqp.Channel) error) (err error) {
	var ch *amqp.Channel
	c.mu.Lock()
	if last := len(c.idle) - 1; last >= 0 {
		ch, c.idle = c.idle[last], c.idle[:last]
	}
	c.mu.Unlock()
	if ch == nil {
		if ch, err = c.conn.Channel(); err != nil {
			return err
		}
		if err := ch.Confirm(false); err != nil {
			return err
		}
	}
	if err := with(ch); err != nil {
		_ = ch.Close()
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.idle = append(c.idle, ch)
	return nil
}

// ready counts the messages that wait in a queue.
func (c *control) ready(queue string) (n int, err error) {
	err = c.do(func(ch *amqp.Channel) error {
		q, err := ch.QueueDeclarePassive(queue, false, false, false, false, nil)
		n = q.Messages
		return err
	})
	return n, err
}

func (c *control) declare(queue string, args amqp.Table) error {
	return c.do(func(ch *amqp.Channel) error {
		_, err := ch.QueueDeclare(queue, true, false, false, false, args)
		return err
	})
}

// publish returns when the message is in the queue.
func (c *control) publish(ctx context.Context, queue string, m amqp.Publishing) error {
	return c.do(func(ch *amqp.Channel) error {
		confirm, err := ch.PublishWithDeferredConfirmWithContext(ctx, "", queue, false, false, m)
		if err != nil {
			return err
		}
		if taken, err := confirm.WaitContext(ctx); err != nil || taken {
			return err
		}
		return errors.New("the broker refused it")
	})
}

func (c *control) close() {
	_ = c.conn.CloseDeadline(time.Now().Add(time.Second))
	_ = c.socket.Close()
}

// isRefusal reports whether the broker has answered with one of these codes.
func isRefusal(err error, codes ...int) bool {
	var refusal *amqp.Error
	return errors.As(err, &refusal) && slices.Contains(codes, refusal.Code)
}
