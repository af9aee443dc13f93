package kafka

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/brokertest"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// consumer is a client whose time-outs are longer than any test, so a driver that waited for one would fail.
type consumer struct {
	*kgo.Client
	last *kgo.Record

	mu     sync.Mutex
	conns  []net.Conn
	killed bool
}

func connect(t *testing.T, url string, more ...kgo.Opt) *consumer {
	c := &consumer{}
	options := []kgo.Opt{
		kgo.SeedBrokers(url), kgo.Dialer(c.dial), kgo.ConsumerGroup("group"), kgo.ConsumeTopics(brokertest.Input),
		kgo.DisableAutoCommit(), kgo.DefaultProduceTopic(brokertest.Output), kgo.ProducerLinger(0),
		kgo.SessionTimeout(5 * time.Minute), kgo.RebalanceTimeout(5 * time.Minute), kgo.HeartbeatInterval(4 * time.Minute),
		kgo.FetchMaxWait(5 * time.Minute), kgo.MetadataMinAge(10 * time.Millisecond),
		kgo.RetryBackoffFn(func(int) time.Duration { return time.Millisecond }), kgo.RequestRetries(3),
	}
	var err error
	c.Client, err = kgo.NewClient(append(options, more...)...)
	must(t, err)
	t.Cleanup(c.Kill)
	return c
}

func (c *consumer) dial(ctx context.Context, network, addr string) (net.Conn, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.killed {
		return nil, errors.New("killed")
	}
	conn, err := new(net.Dialer).DialContext(ctx, network, addr)
	if err == nil {
		c.conns = append(c.conns, conn)
	}
	return conn, err
}

func (c *consumer) Receive(ctx context.Context) (string, error) {
	for ctx.Err() == nil {
		if records := c.PollRecords(ctx, 1).Records(); len(records) > 0 {
			c.last = records[0]
			return string(c.last.Value), nil
		}
	}
	return "", ctx.Err()
}

func (c *consumer) Acknowledge(ctx context.Context) error { return c.CommitRecords(ctx, c.last) }

func (c *consumer) Publish(ctx context.Context, queue, body string) error {
	return c.ProduceSync(ctx, &kgo.Record{Topic: queue, Value: []byte(body)}).FirstErr()
}

func (c *consumer) Kill() {
	c.mu.Lock()
	again := c.killed
	c.killed = true
	for _, conn := range c.conns {
		conn.Close()
	}
	c.mu.Unlock()
	if !again {
		c.Close()
	}
}

func TestConformance(t *testing.T) {
	brokertest.Run(t, Driver, func(t *testing.T, url string) brokertest.Client { return connect(t, url) })
}

func must(t *testing.T, err error) {
	if t.Helper(); err != nil {
		t.Fatal(err)
	}
}

type bed struct {
	*testing.T
	*server
	ctx context.Context
}

func newBed(t *testing.T) bed {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	t.Cleanup(cancel)
	s, err := start(ctx, store.Spec{})
	must(t, err)
	t.Cleanup(func() { must(t, s.Close(ctx)) })
	return bed{t, s.(*server), ctx}
}

func (b bed) await(ok func() bool) { must(b.T, process.Poll(b.ctx, nil, ok)) }

func (b bed) path(n int) *path {
	if b.paths[n] == nil {
		_, err := b.Connect(b.ctx, n)
		must(b.T, err)
	}
	return b.paths[n]
}

func (b bed) consumer(n int, more ...kgo.Opt) *consumer {
	c := connect(b.T, b.path(n).URL(), more...)
	b.await(func() bool { return b.Consumes(n, brokertest.Input) })
	return c
}

func (b bed) kill(n int, c *consumer) {
	c.Kill()
	b.await(func() bool {
		b.mu.Lock()
		defer b.mu.Unlock()
		return len(b.paths[n].sessions) == 0
	})
}

// send returns what waits for the fate of the delivery.
func (b bed) send(n int, body, key string) (ends func(store.Fate)) {
	fate := make(chan store.Fate, 1)
	go func() {
		s, _ := b.Deliver(b.ctx, n, store.Message{Operation: body, Queue: brokertest.Input, Key: key, Body: []byte(body)})
		fate <- s.Fate
	}()
	return func(want store.Fate) {
		b.Helper()
		if got := <-fate; got != want {
			b.Fatalf("%q is %q, want %q", body, got, want)
		}
	}
}

func (b bed) receive(c *consumer, want string) *kgo.Record {
	b.Helper()
	got, err := c.Receive(b.ctx)
	if must(b.T, err); got != want {
		b.Fatalf("got %q, want %q", got, want)
	}
	return c.last
}

func (b bed) wantPublished(want ...string) {
	b.Helper()
	changes, err := b.Changes(b.ctx)
	if must(b.T, err); len(changes) != len(want) {
		b.Fatalf("%d messages were published, want %q", len(changes), want)
	}
	for i, change := range changes {
		if !strings.Contains(string(change.New), want[i]) {
			b.Errorf("message %d is %s, want %q", i, change.New, want[i])
		}
	}
}

func (b bed) wantBacklog(want int) {
	b.Helper()
	if got, err := b.Backlog(b.ctx); err != nil || got != want {
		b.Fatalf("the backlog is %d (%v), want %d", got, err, want)
	}
}

func TestARestartedProcessGetsTheSameRecordWithoutATimeOut(t *testing.T) {
	b := newBed(t)
	first := b.consumer(1)
	ends := b.send(1, "a", "")
	before := b.receive(first, "a")
	b.kill(1, first)
	ends(store.Lost)

	second := b.consumer(1, kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()))
	ends = b.send(1, "a", "")
	if r := b.receive(second, "a"); r.Partition != before.Partition || r.Offset != before.Offset {
		t.Errorf("the record came again as %d:%d, want %d:%d", r.Partition, r.Offset, before.Partition, before.Offset)
	}
	must(t, second.Acknowledge(b.ctx))
	ends(store.Acknowledged)
}

func TestNoRecordComesAfterALaterOneOfItsPartition(t *testing.T) {
	b := newBed(t)
	first, second := b.consumer(1), b.consumer(2)
	ends := b.send(1, "a", "key")
	b.receive(first, "a")
	b.kill(1, first)
	ends(store.Lost)

	highest := int64(-1)
	for _, body := range []string{"b", "a"} {
		ends := b.send(2, body, "key")
		r := b.receive(second, body)
		if r.Offset <= highest {
			t.Fatalf("%q has offset %d, after %d", body, r.Offset, highest)
		}
		highest = r.Offset
		must(t, second.Acknowledge(b.ctx))
		ends(store.Acknowledged)
	}
}

func TestAnEmptyAnswerShowsNoRecordsThatOthersGet(t *testing.T) {
	b := newBed(t)
	first := b.consumer(1)
	ends := b.send(1, "a", "key")
	r := b.receive(first, "a")

	other, err := kgo.NewClient(kgo.SeedBrokers(b.path(2).URL()))
	must(t, err)
	defer other.Close()
	part, fetch := kmsg.NewFetchRequestTopicPartition(), kmsg.NewPtrFetchRequest()
	part.Partition, part.FetchOffset, part.PartitionMaxBytes = r.Partition, r.Offset, 1<<20
	fetch.Topics = []kmsg.FetchRequestTopic{{Topic: r.Topic, Partitions: []kmsg.FetchRequestTopicPartition{part}}}
	resp, err := fetch.RequestWith(b.ctx, other.SeedBrokers()[0])
	must(t, err)
	if got := resp.Topics[0].Partitions[0]; got.ErrorCode != 0 || len(got.RecordBatches) > 0 || got.HighWatermark != r.Offset {
		t.Errorf("a fetch from offset %d gets %+v", r.Offset, got)
	}
	must(t, first.Acknowledge(b.ctx))
	ends(store.Acknowledged)
}

func TestOneProcessAtATimeWorksOnAKey(t *testing.T) {
	b := newBed(t)
	first, second := b.consumer(1), b.consumer(2)
	endsA := b.send(1, "a", "key")
	b.receive(first, "a")
	endsB := b.send(2, "b", "key")
	b.await(func() bool { return len(b.Open(2)) == 1 })

	endsC := b.send(2, "c", "other key") // overtakes b
	b.receive(second, "c")
	must(t, second.Acknowledge(b.ctx))
	endsC(store.Acknowledged)

	must(t, first.Acknowledge(b.ctx))
	endsA(store.Acknowledged)
	b.receive(second, "b")
	must(t, second.Acknowledge(b.ctx))
	endsB(store.Acknowledged)
}

func TestACommitCoversTheEarlierRecords(t *testing.T) {
	b := newBed(t)
	c := b.consumer(1)
	endsA := b.send(1, "a", "key")
	b.receive(c, "a")
	endsB := b.send(1, "b", "key")
	b.receive(c, "b")
	must(t, c.Acknowledge(b.ctx))
	endsA(store.Acknowledged)
	endsB(store.Acknowledged)
}

func TestAConsumerThatFetchesARecordAgainHasReturnedIt(t *testing.T) {
	b := newBed(t)
	conn, err := new(net.Dialer).DialContext(b.ctx, "tcp", b.path(1).URL())
	must(t, err)
	defer conn.Close()
	fetch := func(wait time.Duration) []byte {
		req := kmsg.NewPtrFetchRequest()
		req.Version, req.MaxWaitMillis = 6, int32(wait.Milliseconds())
		req.Topics = []kmsg.FetchRequestTopic{{Topic: brokertest.Input, Partitions: []kmsg.FetchRequestTopicPartition{{}}}}
		resp, err := exchange(conn, conn, header{}, req)
		must(t, err)
		return resp.(*kmsg.FetchResponse).Topics[0].Partitions[0].RecordBatches
	}
	ends := b.send(1, "the body", "")
	if got := fetch(time.Minute); !strings.Contains(string(got), "the body") {
		t.Fatalf("the first fetch got %q", got)
	}
	if got := fetch(0); len(got) > 0 {
		t.Errorf("the record came again before the next attempt: %q", got)
	}
	ends(store.Returned)
}

func TestOnlyACommittedTransactionPublishesAndAcknowledges(t *testing.T) {
	b := newBed(t)
	c := &consumer{}
	session, err := kgo.NewGroupTransactSession(kgo.SeedBrokers(b.path(1).URL()), kgo.TransactionalID("id"),
		kgo.ConsumerGroup("group"), kgo.ConsumeTopics(brokertest.Input), kgo.DefaultProduceTopic(brokertest.Output),
		kgo.HeartbeatInterval(100*time.Millisecond))
	must(t, err)
	defer session.Close()
	c.Client = session.Client()
	b.await(func() bool { return b.Consumes(1, brokertest.Input) })

	ends := b.send(1, "a", "")
	b.receive(c, "a")
	must(t, session.Begin())
	must(t, c.Publish(b.ctx, brokertest.Output, "aborted"))
	must(t, c.EndTransaction(b.ctx, kgo.TryAbort))
	must(t, session.Begin())
	must(t, c.Publish(b.ctx, brokertest.Output, "committed"))
	b.wantPublished()
	_, err = session.End(b.ctx, kgo.TryCommit)
	must(t, err)
	ends(store.Acknowledged)
	b.wantPublished("committed")
}

func TestTheTransactionOfADeadProcessHidesNothing(t *testing.T) {
	b := newBed(t)
	onePartition := kgo.RecordPartitioner(kgo.ManualPartitioner())
	dead, other := b.consumer(1, kgo.TransactionalID("id"), onePartition), b.consumer(2, onePartition)
	must(t, dead.BeginTransaction())
	must(t, dead.Publish(b.ctx, brokertest.Output, "open"))
	must(t, other.Publish(b.ctx, brokertest.Output, "behind it"))
	b.kill(1, dead)
	must(t, b.Redeliver(b.ctx))
	b.wantPublished("behind it")
}

// cutsOnce withholds the answer to the first publishing.
type cutsOnce struct{ seen atomic.Int32 }

func (c *cutsOnce) Decide(_ context.Context, s *step.Step) wire.Action {
	if s.Role == step.Publishes && c.seen.Add(1) == 1 {
		return wire.Action{Verb: wire.CutAfter}
	}
	return wire.Action{}
}

func (*cutsOnce) Ended(*step.Step, step.Outcome) {}

func TestTheRetryOfAnIdempotentProducerIsNoSecondMessage(t *testing.T) {
	b := newBed(t)
	c, cuts := b.consumer(1), new(cutsOnce)
	must(t, b.path(1).SetController(cuts))
	must(t, c.Publish(b.ctx, brokertest.Output, "once"))
	if n := cuts.seen.Load(); n != 2 {
		t.Errorf("the producer sent %d times, want 2", n)
	}
	b.wantPublished("once")
}

func TestARecordOfTheServiceGoesToOneProcessOfItsGroup(t *testing.T) {
	b := newBed(t)
	publish := func(c *consumer, body string) {
		must(t, c.ProduceSync(b.ctx, &kgo.Record{Topic: brokertest.Input, Key: []byte("key"), Value: []byte(body)}).FirstErr())
	}
	first := b.consumer(1)
	publish(first, "done")
	b.receive(first, "done")
	second := b.consumer(2)
	must(t, first.Acknowledge(b.ctx))
	b.wantBacklog(0)
	publish(second, "open")
	b.receive(first, "open")
	b.wantBacklog(1)

	b.kill(1, first)
	b.receive(second, "open")
	must(t, second.Acknowledge(b.ctx))
	b.wantBacklog(0)
}

func TestARecordOfTheServiceCanReachASecondProcessWhileTheFirstHasIt(t *testing.T) {
	b := newBed(t)
	first, repeats := b.consumer(1), brokertest.NewRepeats(b.server)
	must(t, b.path(1).SetController(repeats))
	must(t, first.ProduceSync(b.ctx, &kgo.Record{Topic: brokertest.Input, Value: []byte("job")}).FirstErr())
	<-repeats.Held
	second := b.consumer(2)
	if !repeats.To(2) {
		t.Fatal("the delivery is not known")
	}
	b.receive(first, "job")
	b.receive(second, "job")
	must(t, first.Acknowledge(b.ctx))
	b.wantBacklog(1)
	must(t, second.Acknowledge(b.ctx))
	b.wantBacklog(0)
}

func TestTLSAndAnyPasswordAreAccepted(t *testing.T) {
	b := newBed(t)
	secure := &tls.Dialer{Config: &tls.Config{InsecureSkipVerify: true}}
	c := b.consumer(1, kgo.Dialer(secure.DialContext), kgo.SASL(plain.Auth{User: "any", Pass: "thing"}.AsMechanism()))
	must(t, c.Publish(b.ctx, brokertest.Output, "secure"))
	b.wantPublished("secure")
	if why, _ := b.path(1).Unsupported(); why != "" {
		t.Error(why)
	}
}

func TestAClientThatRefusesTheCertificateIsNamed(t *testing.T) {
	p := newBed(t).path(1)
	if _, err := tls.Dial("tcp", p.URL(), nil); err == nil {
		t.Fatal("the client has accepted an unknown authority")
	}
	if why, sure := p.Unsupported(); sure || !strings.Contains(why, "refused the test's certificate for Kafka") {
		t.Errorf("got %q, sure %t", why, sure)
	}
}

func TestALogInWithSCRAMIsNamed(t *testing.T) {
	c := &session{path: &path{}}
	c.handshake(&kmsg.SASLHandshakeRequest{Mechanism: "SCRAM-SHA-512"})
	if why, sure := c.Unsupported(); !sure || !strings.Contains(why, "SCRAM-SHA-512") {
		t.Errorf("got %q, sure %t", why, sure)
	}
}

func TestAnotherProtocolLosesItsConnection(t *testing.T) {
	b := newBed(t)
	for _, sent := range []string{"GET / HTTP/1.1\r\n\r\n", "\x00\x00\x00\x02\x7f\x7f", "\x00\x00\x00\x00"} {
		conn, err := new(net.Dialer).DialContext(b.ctx, "tcp", b.path(1).URL())
		must(t, err)
		defer conn.Close()
		_, err = io.WriteString(conn, sent)
		must(t, err)
		if answer, _ := io.ReadAll(conn); len(answer) > 0 {
			t.Errorf("%q was answered with %q", sent, answer)
		}
	}
}

func TestCommitsThatAreMostlyLateShowATimer(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		seen []time.Duration
		want time.Duration
	}{
		{nil, 0},
		{[]time.Duration{900 * ms, 5 * ms, 5 * ms}, 0},
		{[]time.Duration{300 * ms, 2000 * ms}, 6 * time.Second}, // the first tick may come early
		{[]time.Duration{10 * time.Second}, 11 * time.Second},
	} {
		var d delays
		for _, delay := range c.seen {
			d.add(delay)
		}
		if got := d.period(); got != c.want {
			t.Errorf("%v give the period %v, want %v", c.seen, got, c.want)
		}
	}
}

func TestOneLateCommitOrManyHeldOnesShowNoTimer(t *testing.T) {
	var busy, held, timed timer
	work := []string{"INSERT"}
	for _, rested := range []bool{true, false, true, false} {
		busy.noteCommit(work, 1, rested)
		timed.noteCommit(work, 1, timed.afterRest < timerShows)
	}
	for n := range 3 * measured {
		held.noteDelay(time.Duration(n/measured) * time.Second)
		held.noteCommit(work, 1, n >= measured)
	}
	if busy.known() != nil || held.known() != nil || held.delays.period() > 0 || !timed.known().isWhole(work, 1) {
		t.Errorf("busy %v, held %v with the period %v, timed %v", busy.known(), held.known(), held.delays.period(), timed.known())
	}
}

func TestOnlyWholeKnownWorkAnticipatesATimer(t *testing.T) {
	var known timedWork
	for _, work := range []string{"claim book commit", "look", "look book"} {
		known = known.with(strings.Fields(work), 1)
	}
	known = known.with(strings.Fields("claim book commit taken commit claim book commit"), 3)
	known = known.with(strings.Fields("claim error claim error"), 2) // neither is known
	for _, c := range []struct {
		steps    string
		messages int
		whole    bool
	}{
		{"claim book commit", 1, true},
		{"taken commit claim book commit", 2, true},
		{"look book", 1, true},
		{"claim book commit", 2, false},
		{"claim book", 1, false},
		{"claim error", 1, false},
		{"taken commit look", 1, false},
		{"look", 1, false}, // it may go on
		{"", 1, false},
	} {
		if got := known.isWhole(strings.Fields(c.steps), c.messages); got != c.whole {
			t.Errorf("%q as the work of %d messages: %v", c.steps, c.messages, got)
		}
	}
}
