//go:build live

package nats

import (
	"context"
	"crypto/tls"
	"errors"
	"strings"
	"testing"
	"time"

	gonats "github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/brokertest"
)

// never is longer than any test, so a driver that waited for it would fail.
const never = time.Hour

func must(t *testing.T, err error) {
	if t.Helper(); err != nil {
		t.Fatal(err)
	}
}

// user is a process with a consumer of Input.
type user struct {
	*gonats.Conn
	js       gonats.JetStreamContext
	messages chan *gonats.Msg
	last     *gonats.Msg
}

func connect(t *testing.T, url string, more ...gonats.Option) *user {
	conn, err := gonats.Connect(url, append(more, gonats.NoReconnect(), gonats.UserInfo("any", "thing"))...)
	must(t, err)
	t.Cleanup(conn.Close)
	js, err := conn.JetStream(gonats.MaxWait(time.Minute))
	must(t, err)
	return &user{Conn: conn, js: js, messages: make(chan *gonats.Msg, 16)}
}

func (u *user) addStream(t *testing.T) *user {
	_, err := u.js.AddStream(&gonats.StreamConfig{Name: "S", Subjects: []string{brokertest.Input, brokertest.Output}, Replicas: 3})
	must(t, err)
	return u
}

func (u *user) pulls(t *testing.T, maxDeliver int) *user {
	js, err := jetstream.New(u.Conn, jetstream.WithDefaultTimeout(time.Minute))
	must(t, err)
	k, err := js.CreateOrUpdateConsumer(t.Context(), "S", jetstream.ConsumerConfig{
		Durable: "C", FilterSubject: brokertest.Input, AckWait: never, MaxDeliver: maxDeliver,
	})
	must(t, err)
	consuming, err := k.Consume(func(m jetstream.Msg) {
		u.messages <- &gonats.Msg{Data: m.Data(), Reply: m.Reply(), Header: m.Headers()}
	}, jetstream.PullExpiry(never))
	must(t, err)
	t.Cleanup(consuming.Stop)
	return u
}

func (u *user) isPushed(t *testing.T) *user {
	_, err := u.js.ChanQueueSubscribe(brokertest.Input, "workers", u.messages, gonats.AckWait(never))
	must(t, err)
	return u
}

func (u *user) Receive(ctx context.Context) (string, error) {
	select {
	case u.last = <-u.messages:
		return string(u.last.Data), nil
	case <-ctx.Done():
		return "", ctx.Err()
	}
}

func (u *user) say(ctx context.Context, word string) error {
	_, err := u.RequestWithContext(ctx, u.last.Reply, []byte(word))
	return err
}

func (u *user) Acknowledge(ctx context.Context) error { return u.say(ctx, ack) }

func (u *user) Publish(ctx context.Context, queue, body string) error {
	_, err := u.js.Publish(queue, []byte(body), gonats.Context(ctx))
	return err
}

func (u *user) Kill() { u.Close() }

func TestConformanceOfPullConsumers(t *testing.T) {
	brokertest.Run(t, Driver, func(t *testing.T, url string) brokertest.Client { return connect(t, url).addStream(t).pulls(t, 0) })
}

func TestConformanceOfPushConsumers(t *testing.T) {
	brokertest.Run(t, Driver, func(t *testing.T, url string) brokertest.Client { return connect(t, url).addStream(t).isPushed(t) })
}

type bed struct {
	*testing.T
	*server
	ctx context.Context
}

func newBed(t *testing.T, url string) bed {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	t.Cleanup(cancel)
	s, err := start(ctx, store.Spec{Dir: t.TempDir(), URL: url})
	must(t, err)
	t.Cleanup(func() { must(t, s.Close(ctx)) })
	return bed{t, s.(*server), ctx}
}

func (b bed) user(n int, more ...gonats.Option) *user {
	p, err := b.Connect(b.ctx, n)
	must(b.T, err)
	return connect(b.T, p.URL(), more...)
}

// send returns what waits for the fate of the delivery.
func (b bed) send(n int, body string) (ends func(store.Fate)) {
	fate := make(chan store.Fate, 1)
	go func() {
		s, _ := b.Deliver(b.ctx, n, store.Message{Operation: body, Queue: brokertest.Input, ID: body, Body: []byte(body)})
		fate <- s.Fate
	}()
	return func(want store.Fate) {
		b.Helper()
		if got := <-fate; got != want {
			b.Fatalf("%q is %q, want %q", body, got, want)
		}
	}
}

func (b bed) receive(u *user, want string, count uint64) receipt {
	b.Helper()
	got, err := u.Receive(b.ctx)
	must(b.T, err)
	r, _ := parseReceipt(u.last.Reply)
	if got != want || r.count != count {
		b.Fatalf("got delivery %d of %q, want delivery %d of %q", r.count, got, count, want)
	}
	return r
}

func (b bed) awaitBacklog(want int) {
	must(b.T, process.Poll(b.ctx, nil, func() bool {
		got, err := b.Backlog(b.ctx)
		return err == nil && got == want
	}))
}

func TestOnlyTheTestCanRepeatAMessageID(t *testing.T) {
	b := newBed(t, "")
	u := b.user(1).addStream(t).pulls(t, 0)
	for range 2 {
		ends := b.send(1, "a")
		if b.receive(u, "a", 1); len(u.last.Header) != 1 || u.last.Header.Get(idHeader) != "a" {
			t.Errorf("the headers are %v, want only the id", u.last.Header)
		}
		_, err := u.js.Publish(brokertest.Output, nil, gonats.MsgId("b"))
		must(t, errors.Join(err, u.Acknowledge(b.ctx)))
		ends(store.Acknowledged)
	}
	if changes, _ := b.Changes(b.ctx); len(changes) != 1 {
		t.Errorf("%d messages were published, want 1", len(changes))
	}
}

func TestARefusedMessageComesAgainAtOnceUntilMaxDeliver(t *testing.T) {
	b := newBed(t, "")
	u := b.user(1).addStream(t).pulls(t, 2)
	for count := range uint64(2) {
		ends := b.send(1, "a")
		if r := b.receive(u, "a", count+1); r.sequence != 1 {
			t.Errorf("the message has the sequence %d, want 1", r.sequence)
		}
		must(t, errors.Join(u.say(b.ctx, inProgress), u.say(b.ctx, nak+` {"delay":3600000000000}`)))
		ends(store.Returned)
	}
	b.send(1, "a")(store.Discarded)

	ends := b.send(1, "b")
	b.receive(u, "b", 1)
	must(t, u.say(b.ctx, terminate))
	ends(store.Discarded)
}

func TestSilenceReturnsAMessageBeforeItsAckWait(t *testing.T) {
	b := newBed(t, "")
	u := b.user(1).addStream(t).pulls(t, 0)
	ends := b.send(1, "a")
	b.receive(u, "a", 1)
	b.mu.Lock()
	b.longest = time.Millisecond
	for _, d := range b.ofTest {
		b.tend(d, time.Now().Add(2*leastPatience))
	}
	b.mu.Unlock()
	ends(store.Returned)
}

func TestAMessageOfTheServiceComesAgainWithoutATimeOut(t *testing.T) {
	for kind, consume := range map[string]func(*user, *testing.T) *user{
		"pull": func(u *user, t *testing.T) *user { return u.pulls(t, 0) }, "push": (*user).isPushed,
	} {
		t.Run(kind, func(t *testing.T) {
			b := newBed(t, "")
			first := consume(b.user(1).addStream(t), t)
			_, err := first.js.Publish(brokertest.Input, []byte("job"))
			must(t, err)
			b.receive(first, "job", 1)
			second := consume(b.user(2), t)
			must(t, second.Flush())
			b.awaitBacklog(1)

			first.Kill()
			_, err = second.Receive(b.ctx)
			must(t, err)
			again, _ := parseReceipt(second.last.Reply)
			if again.count < 2 { // it is 3 if the server has first pushed it to the connection that is gone
				t.Errorf("the message came again as delivery %d", again.count)
			}
			must(t, errors.Join(second.say(b.ctx, nak+` {"delay":3600000000000}`), b.Redeliver(b.ctx)))
			b.receive(second, "job", again.count+1)
			must(t, second.Acknowledge(b.ctx))
			b.awaitBacklog(0)
		})
	}
}

func TestAMessageOfTheServiceCanReachASecondProcessWhileTheFirstHasIt(t *testing.T) {
	b := newBed(t, "")
	first, repeats := b.user(1).addStream(t).pulls(t, 0), brokertest.NewRepeats(b.server)
	must(t, b.paths[1].SetController(repeats))
	_, err := first.js.Publish(brokertest.Input, []byte("job"))
	must(t, err)
	<-repeats.Held
	second := b.user(2).pulls(t, 0)
	must(t, second.Flush())
	if !repeats.To(2) {
		t.Fatal("the delivery is not known")
	}
	b.receive(first, "job", 1)
	b.receive(second, "job", 2)
	must(t, first.Acknowledge(b.ctx))
	b.awaitBacklog(1)
	must(t, second.Acknowledge(b.ctx))
	b.awaitBacklog(0)
}

func TestAFetchDoesNotWaitForAFullBatch(t *testing.T) {
	b := newBed(t, "")
	sub, err := b.user(1).js.PullSubscribe(brokertest.Input, "C") // finds its stream by the subject
	must(t, err)
	b.send(1, "a")
	ctx, cancel := context.WithTimeout(b.ctx, never)
	defer cancel()
	if got, err := sub.Fetch(10, gonats.Context(ctx)); err != nil || len(got) != 1 || b.ctx.Err() != nil {
		t.Errorf("got %d messages, %v", len(got), errors.Join(err, b.ctx.Err()))
	}
}

func TestAStreamIsSuppliedForTheSubjectOfItsConsumer(t *testing.T) {
	b := newBed(t, "")
	u := b.user(1).pulls(t, 0)
	ends := b.send(1, "a")
	b.receive(u, "a", 1)
	must(t, u.Acknowledge(b.ctx))
	ends(store.Acknowledged)
	must(t, b.user(2).addStream(t).Publish(b.ctx, brokertest.Output, "the service may still create it"))
}

func TestAProcessThatConsumesNothingIsToldWhy(t *testing.T) {
	b := newBed(t, "")
	for n, c := range []struct {
		does func(*user)
		want string
	}{
		{func(u *user) { _, _ = u.js.ConsumerInfo("S", "C") }, "the stream S, which does not exist"},
		{func(u *user) { _, _ = u.addStream(t).js.ConsumerInfo("S", "C") }, "the consumer C of stream S"},
		{func(u *user) { _, _ = u.SubscribeSync(brokertest.Input) }, "without JetStream"},
		{func(u *user) { _, _ = u.js.SubscribeSync(brokertest.Input, gonats.AckNone()) }, "ack policy none"},
		{func(u *user) { _, _ = u.js.SubscribeSync(brokertest.Output) }, "it consumes output, and not input"},
	} {
		u := b.user(n + 1)
		c.does(u)
		must(t, u.Flush())
		if why, _ := b.Lacks(n+1, brokertest.Input); !strings.Contains(why, c.want) || b.Consumes(n+1, brokertest.Input) {
			t.Errorf("the reason is %q, want %q", why, c.want)
		}
	}
}

func TestTheKeysOfABucketAreRows(t *testing.T) {
	b := newBed(t, "")
	bucket, err := b.user(1).js.CreateKeyValue(&gonats.KeyValueConfig{Bucket: "claims"})
	must(t, err)
	_, err = bucket.Create("a.b", []byte("1"))
	must(t, err)
	if _, err = bucket.Create("a.b", []byte("2")); !errors.Is(err, gonats.ErrKeyExists) {
		t.Fatalf("the second claim gave %v", err)
	}
	must(t, bucket.Delete("a.b"))
	changes, _ := b.Changes(b.ctx)
	const row = `{"key":"a.b","value":1}`
	if len(changes) != 2 || string(changes[0].New) != row || string(changes[1].Old) != row || changes[1].New != nil {
		t.Errorf("the changes are %+v, want a new row and its deletion", changes)
	}
}

func TestTLSIsAcceptedWhereTheTargetFileAsksForIt(t *testing.T) {
	b := newBed(t, "tls://{{address}}")
	u := b.user(1, gonats.Secure(&tls.Config{InsecureSkipVerify: true}), func(o *gonats.Options) error {
		o.Verbose = true
		return nil
	})
	must(t, u.addStream(t).Publish(b.ctx, brokertest.Output, "secure"))
	if _, err := u.TLSConnectionState(); err != nil {
		t.Error(err)
	}
}
