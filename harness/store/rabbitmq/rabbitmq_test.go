//go:build live

package rabbitmq

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/brokertest"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/wire"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func same[T comparable](t *testing.T, got, want T) {
	t.Helper()
	if got != want {
		t.Fatalf("got %+v, want %+v", got, want)
	}
}

func eventually(t *testing.T, what string, is func() bool) {
	t.Helper()
	for until := time.Now().Add(time.Minute); !is(); time.Sleep(time.Millisecond) {
		if time.Now().After(until) {
			t.Fatal("never true: " + what)
		}
	}
}

func receive[T any](t *testing.T, from <-chan T) (got T) {
	t.Helper()
	select {
	case got = <-from:
	case <-time.After(time.Minute):
		t.Fatal("nothing came")
	}
	return got
}

func newHost(t *testing.T) *host {
	t.Helper()
	s, err := start(t.Context(), store.Spec{})
	check(t, err)
	t.Cleanup(func() { check(t, s.Close(context.Background())) })
	return s.(*host)
}

// client is a process of a service. It records its steps, and decide may hold them.
type client struct {
	*amqp.Channel
	path   store.Path
	decide func(context.Context, *step.Step) wire.Action

	mu    sync.Mutex
	ended []string
}

func (c *client) Decide(ctx context.Context, s *step.Step) wire.Action {
	if c.decide == nil {
		return wire.Action{}
	}
	return c.decide(ctx, s)
}

func (c *client) Ended(s *step.Step, o step.Outcome) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.ended = append(c.ended, s.Text+": "+o.End.String())
}

func (c *client) steps() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return strings.Join(c.ended, "; ")
}

func connect(t *testing.T, h store.Store, process int, decide func(context.Context, *step.Step) wire.Action) *client {
	t.Helper()
	c := &client{path: must(h.Connect(t.Context(), process)), decide: decide}
	check(t, c.path.SetController(c))
	conn := must(amqp.DialConfig(c.path.URL(), amqp.Config{Heartbeat: 5 * time.Second}))
	t.Cleanup(func() { _ = conn.Close() })
	c.Channel = must(conn.Channel())
	return c
}

func (c *client) consume(queue string, automatic bool) <-chan amqp.Delivery {
	return must(c.Consume(queue, "", automatic, false, false, false, nil))
}

func (c *client) send(t *testing.T, exchange, key, body string) {
	t.Helper()
	check(t, c.Publish(exchange, key, false, false, amqp.Publishing{Body: []byte(body)}))
}

func deliver(t *testing.T, h *host, process int, operation string) <-chan store.Settlement {
	settled := make(chan store.Settlement, 1)
	go func() {
		s, _ := h.Deliver(t.Context(), process, store.Message{Operation: operation, Queue: "work", ID: operation, Body: []byte(`{}`)})
		settled <- s
	}()
	return settled
}

func published(t *testing.T, h *host) string {
	var all []string
	for _, c := range must(h.Changes(t.Context())) {
		all = append(all, fmt.Sprintf("%s %s", c.Table, c.New))
	}
	return strings.Join(all, "; ")
}

func backlog(t *testing.T, h *host) int { return must(h.Backlog(t.Context())) }

func cutsAcks(_ context.Context, s *step.Step) (a wire.Action) {
	if s.Role == step.Acknowledges {
		a.Verb = wire.CutBefore
	}
	return a
}

// conforming is a brokertest.Client.
type conforming struct {
	*amqp.Channel
	socket   net.Conn
	messages <-chan amqp.Delivery
	last     amqp.Delivery
}

func (c *conforming) Receive(ctx context.Context) (string, error) {
	select {
	case c.last = <-c.messages:
		return string(c.last.Body), nil
	case <-ctx.Done():
		return "", ctx.Err()
	}
}

func (c *conforming) Acknowledge(context.Context) error { return c.last.Ack(false) }
func (c *conforming) Kill()                             { _ = c.socket.Close() }

func (c *conforming) Publish(ctx context.Context, queue, body string) error {
	confirm, err := c.PublishWithDeferredConfirm("", queue, true, false, amqp.Publishing{Body: []byte(body)})
	if err == nil {
		_, err = confirm.WaitContext(ctx)
	}
	return err
}

func TestTheDriverKeepsThePromisesOfABroker(t *testing.T) {
	brokertest.Run(t, Driver, func(t *testing.T, url string) brokertest.Client {
		c := &conforming{}
		c.Channel = must(must(amqp.DialConfig(url, amqp.Config{Dial: func(network, addr string) (_ net.Conn, err error) {
			c.socket, err = net.Dial(network, addr)
			return c.socket, err
		}})).Channel())
		check(t, c.Confirm(false))
		c.messages = must(c.Consume(brokertest.Input, "", false, false, false, false, nil))
		return c
	})
}

func TestALostAcknowledgementGivesAnotherProcessARedelivery(t *testing.T) {
	for _, kind := range []string{"classic", "quorum"} {
		t.Run(kind, func(t *testing.T) {
			h := newHost(t)
			one, two := connect(t, h, 1, cutsAcks), connect(t, h, 2, nil)
			must(one.QueueDeclare("work", true, false, false, false, amqp.Table{queueType: kind}))
			first, second := one.consume("work", false), two.consume("work", false)

			settled := deliver(t, h, 1, "a")
			d := receive(t, first)
			same(t, fmt.Sprintln(d.MessageId, d.RoutingKey, d.Redelivered), "a work false\n")
			check(t, d.Ack(false))
			same(t, receive(t, settled), store.Settlement{Fate: store.Lost})
			same(t, one.steps(), "DELIVER from work: answered; ACK to work: unsent")

			settled = deliver(t, h, 2, "a")
			d = receive(t, second)
			same(t, d.Redelivered, true)
			check(t, d.Ack(false))
			same(t, receive(t, settled), store.Settlement{Fate: store.Acknowledged, Redelivered: true})
			same(t, two.steps(), "DELIVER from work (redelivered): answered; ACK to work: answered")
		})
	}
}

// holdsEnds holds the end of each acknowledgement, as a fault does before it kills the process.
type holdsEnds struct{ held, release chan struct{} }

func (holdsEnds) Decide(context.Context, *step.Step) wire.Action { return wire.Action{} }

func (c holdsEnds) Ended(s *step.Step, _ step.Outcome) {
	if s.Role == step.Acknowledges {
		close(c.held)
		<-c.release
	}
}

func TestAnAcknowledgementThatTheBrokerHasIsNotRevoked(t *testing.T) {
	h, holds := newHost(t), holdsEnds{make(chan struct{}), make(chan struct{})}
	defer close(holds.release)
	c := connect(t, h, 1, nil)
	check(t, c.path.SetController(holds))
	in, settled := c.consume("work", false), deliver(t, h, 1, "a")
	check(t, receive(t, in).Ack(false))
	receive(t, holds.held)
	h.Revoke(1)
	same(t, receive(t, settled).Fate, store.Acknowledged)
}

func TestAHeldDeliveryIsRepeatedWithItsProperties(t *testing.T) {
	h, held := newHost(t), make(chan *step.Step, 1)
	one := connect(t, h, 1, func(ctx context.Context, s *step.Step) wire.Action {
		if s.Role == step.Delivers {
			held <- s
			<-ctx.Done()
		}
		return wire.Action{}
	})
	one.consume("work", false)
	check(t, one.Publish("", "work", false, false, amqp.Publishing{Type: "transfer", Headers: amqp.Table{"n": int32(1)}, Body: []byte("x")}))
	delivery := receive(t, held)
	in := connect(t, h, 2, nil).consume("work", false)
	same(t, h.Repeat(delivery, 2), true)
	d := receive(t, in)
	same(t, fmt.Sprintf("%s %#v %s %s %v", d.Type, d.Headers["n"], d.Body, d.RoutingKey, d.Redelivered), "transfer 1 x work true")
}

func TestPrefetchLimitsDeliveriesAndOneAcknowledgementCoversSeveral(t *testing.T) {
	h := newHost(t)
	c := connect(t, h, 1, nil)
	check(t, c.Qos(2, 0, false))
	in := c.consume("work", false) // nobody has declared it
	settled := []<-chan store.Settlement{deliver(t, h, 1, "a"), deliver(t, h, 1, "b"), deliver(t, h, 1, "c")}
	receive(t, in)
	second := receive(t, in)
	eventually(t, "the third message waits", func() (waits bool) {
		h.locked(func() { waits = len(h.paths[0].offers) == 1 })
		return waits
	})
	check(t, second.Ack(true))
	check(t, receive(t, in).Ack(false))
	for _, s := range settled {
		same(t, receive(t, s).Fate, store.Acknowledged)
	}
	const delivery, ack = "DELIVER from work: answered", "ACK to work: answered"
	same(t, strings.HasPrefix(c.steps(), delivery+"; "+delivery+"; "), true)
	same(t, strings.Count(c.steps(), ack), 2)
}

func TestAutomaticAcknowledgementAndPollingGetMessages(t *testing.T) {
	h := newHost(t)
	one, two := connect(t, h, 1, nil), connect(t, h, 2, nil)
	in := one.consume("work", true)
	same(t, receive(t, deliver(t, h, 1, "a")).Fate, store.Acknowledged)
	same(t, receive(t, in).MessageId, "a")

	same(t, h.Consumes(2, "work"), false)
	settled := deliver(t, h, 2, "b")
	var d amqp.Delivery
	eventually(t, "basic.get finds it", func() (found bool) {
		d, found, _ = two.Get("work", false)
		return found
	})
	same(t, h.Consumes(2, "work"), true)
	check(t, d.Reject(true))
	same(t, receive(t, settled).Fate, store.Returned)
	same(t, two.steps(), "DELIVER from work: answered; REQUEUE to work: answered")
}

func TestARejectedMessageGoesToItsDeadLetterQueue(t *testing.T) {
	h := newHost(t)
	c := connect(t, h, 1, nil)
	must(c.QueueDeclare("work", true, false, false, false, amqp.Table{deadLetterExchange: "failures"}))
	check(t, c.QueueBind("work", "transfer.made", "events", false, nil))
	check(t, c.QueueBind("failed", "transfer.*", "failures", false, nil))
	in, failed := c.consume("work", false), c.consume("failed", true)

	settled := deliver(t, h, 1, "a")
	d := receive(t, in)
	same(t, d.Exchange+" "+d.RoutingKey, "events transfer.made")
	check(t, d.Nack(false, false))
	same(t, receive(t, settled), store.Settlement{Fate: store.DeadLettered, DeadLetters: "failed"})
	same(t, receive(t, failed).MessageId, "a")
	same(t, published(t, h), `dead letters in failed {"payload":{},"id":"a"}`)
}

func TestAQuorumQueueGivesAMessageUpAtItsDeliveryLimit(t *testing.T) {
	h := newHost(t)
	c := connect(t, h, 1, nil)
	must(c.QueueDeclare("work", true, false, false, false, amqp.Table{queueType: "quorum", deliveryLimit: 1}))
	in := c.consume("work", false)
	for range 2 {
		settled := deliver(t, h, 1, "a")
		check(t, receive(t, in).Reject(true))
		same(t, receive(t, settled).Fate, store.Returned)
	}
	same(t, receive(t, deliver(t, h, 1, "a")).Fate, store.Discarded)
}

func TestOnlyCommittedMessagesArePublished(t *testing.T) {
	h := newHost(t)
	c := connect(t, h, 1, nil)
	check(t, c.Tx())
	c.send(t, "", "booked", "1")
	check(t, c.TxRollback())
	c.send(t, "events", "made", "2")
	same(t, published(t, h), "")
	check(t, c.TxCommit())
	same(t, strings.HasSuffix(published(t, h), `events {"payload":2,"key":"made"}`), true)
	same(t, c.steps(), "PUBLISH to booked: answered; ROLLBACK messages: answered; PUBLISH to events: answered; COMMIT messages: answered")
}

func TestALostConfirmLeavesTheMessagePublished(t *testing.T) {
	h := newHost(t)
	producer := connect(t, h, 1, func(context.Context, *step.Step) wire.Action { return wire.Action{Verb: wire.CutAfter} })
	in := connect(t, h, 2, nil).consume("work", true)
	check(t, producer.Confirm(false))
	confirm := must(producer.PublishWithDeferredConfirm("", "work", false, false, amqp.Publishing{Body: make([]byte, 300_000)}))
	same(t, confirm.Wait(), false)
	same(t, len(receive(t, in).Body), 300_000)
	same(t, len(must(h.Changes(t.Context()))), 1)
}

func TestAHeldDeliveryLetsConfirmsPassAndCountsAsBacklog(t *testing.T) {
	h, held, release := newHost(t), make(chan struct{}, 2), make(chan struct{})
	c := connect(t, h, 1, func(_ context.Context, s *step.Step) wire.Action {
		if s.Role == step.Delivers {
			held <- struct{}{}
			<-release
		}
		return wire.Action{}
	})
	check(t, c.Confirm(false))
	in := c.consume("work", false)
	for _, queue := range []string{"work", "elsewhere"} {
		same(t, must(c.PublishWithDeferredConfirm("", queue, true, false, amqp.Publishing{})).Wait(), true)
		if queue == "work" {
			receive(t, held)
		}
	}
	same(t, backlog(t, h), 1)
	close(release)
	d := receive(t, in)
	same(t, backlog(t, h), 1)
	check(t, d.Ack(false))
	eventually(t, "no backlog", func() bool { return backlog(t, h) == 0 })
}

func TestAConnectionOutlivesItsHeartbeatWhileAStepIsHeld(t *testing.T) {
	t.Parallel()
	c := &client{path: must(newHost(t).Connect(t.Context(), 1))}
	c.decide = func(context.Context, *step.Step) wire.Action { return wire.Action{Delay: 7 * time.Second} }
	check(t, c.path.SetController(c))
	conn := must(amqp.DialConfig(c.path.URL(), amqp.Config{Heartbeat: 2 * time.Second}))
	defer conn.Close()
	ch := must(conn.Channel())
	check(t, ch.Confirm(false))
	same(t, must(ch.PublishWithDeferredConfirm("", "work", false, false, amqp.Publishing{})).Wait(), true)
}

func TestAnyLogInReachesOnlyItsOwnTestbed(t *testing.T) {
	h, other := newHost(t), newHost(t)
	addr := must(h.Connect(t.Context(), 1)).Link().Addr()
	conn := must(amqp.DialTLS("amqps://shop:secret@"+addr+"/production", &tls.Config{InsecureSkipVerify: true}))
	defer conn.Close()
	ch := must(conn.Channel())
	check(t, ch.Confirm(false))
	must(ch.QueueDeclarePassive("work", false, false, false, false, nil))
	must(ch.QueueDeclare("work", true, false, false, false, amqp.Table{"x-max-length": 5})) // differs from the supplied one
	same(t, must(ch.PublishWithDeferredConfirm("", "work", false, false, amqp.Publishing{UserId: "shop"})).Wait(), true)
	same(t, must(h.control.ready("work")), 1)
	_, err := other.control.ready("work")
	same(t, isRefusal(err, amqp.NotFound), true)
}

func TestARunningBrokerKeepsItsLogInAndItsQueues(t *testing.T) {
	h := newHost(t)
	check(t, h.control.declare("theirs", nil))
	_, err := join(t.Context(), store.Spec{}, "amqp://guest:wrong@"+h.addr+"/"+h.name)
	same(t, err != nil && !strings.Contains(err.Error(), "wrong"), true)

	joined := must(join(t.Context(), store.Spec{}, "amqp://guest:guest@"+h.addr+"/"+h.name))
	addr := must(joined.Connect(t.Context(), 1)).Link().Addr()
	conn := must(amqp.Dial("amqp://guest:guest@" + addr + "/" + h.name))
	_, err = must(conn.Channel()).QueueDeclarePassive("missing", false, false, false, false, nil)
	same(t, isRefusal(err, amqp.NotFound), true)
	must(must(conn.Channel()).QueueDeclarePassive("theirs", false, false, false, false, nil))
	check(t, conn.Close())
	check(t, joined.Close(t.Context()))
	must(h.control.ready("theirs"))
}

func TestAQueueThatIsNamedAfterTheTestbedIsShownAlikeInAll(t *testing.T) {
	h := newHost(t)
	h.folder = "/tmp/testbed-1"
	c := connect(t, h, 1, nil)
	in := c.consume("/tmp/testbed-1/work", true)
	c.send(t, "", "/tmp/testbed-1/work", "1")
	receive(t, in)
	same(t, published(t, h), `messages to {{data_dir}}/work {"payload":1}`)
	same(t, h.Consumes(1, "{{data_dir}}/work"), true)
}

func TestRoutesFollowTheKindsOfExchanges(t *testing.T) {
	top := newTopology()
	top.exchange("events").kind = "topic"
	for queue, key := range map[string]string{"all": "#", "one": "order.*", "end": "#.paid"} {
		top.bind(binding{from: "events", to: queue, key: key})
	}
	top.bind(binding{from: "events", to: "amq.fanout", key: "order", toExchange: true})
	top.bind(binding{from: "amq.fanout", to: "copy", key: "any"})
	for key, want := range map[string]string{"order": "all copy", "order.paid": "all end one", "order.a.b": "all", "paid": "all end"} {
		same(t, strings.Join(slices.Sorted(slices.Values(top.route("events", key))), " "), want)
	}
}
