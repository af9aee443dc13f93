// Package brokertest is the conformance suite for the drivers of brokers.
package brokertest

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// The queues of the suite. A Client makes sure that both exist.
const (
	Input  = "input"
	Output = "output"
)

// Client is a consumer of Input in the broker's own protocol. It may be called from several goroutines in turn.
type Client interface {
	// Receive waits for the body of the next message.
	Receive(context.Context) (string, error)
	// Acknowledge settles the message that was received last.
	Acknowledge(context.Context) error
	// Publish sends a message to a queue, and waits until the broker has it.
	Publish(ctx context.Context, queue, body string) error
	// Kill ends the connections without a word, as a process does that is killed.
	Kill()
}

// Run checks the promises of store.Broker. connect starts a consumer on the URL of a path.
func Run(t *testing.T, d store.Driver, connect func(t *testing.T, url string) Client) {
	for name, rule := range map[string]func(*bed){
		"a message goes to the chosen process, and its acknowledgement settles it": (*bed).deliversToOne,
		"a duplicate reaches a second consumer while the first still works":        (*bed).deliversBeside,
		"a lost message comes again only with the next attempt of its operation":   (*bed).keepsLost,
		"a published message is one change":                                        (*bed).capturesOnce,
		"delivery, publishing and acknowledgement are steps":                       (*bed).showsSteps,
		"an acknowledgement that is cut does not count":                            (*bed).losesAcknowledgement,
		"a copy is a retry in its own queue, and a dead letter in another":         (*bed).followsCopies,
		"a rewind drops later messages, and forgets the lost ones of the test":     (*bed).rewinds,
	} {
		t.Run(name, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
			defer cancel()
			started, err := d.Start(ctx, store.Spec{Name: d.Name, Dir: t.TempDir()})
			if err != nil {
				t.Fatal(err)
			}
			b := &bed{T: t, ctx: ctx, Broker: started.(store.Broker), connect: connect}
			defer func() {
				for _, c := range b.clients {
					c.Kill()
				}
				cancel()
				b.delivering.Wait()
				b.must(started.Close(context.WithoutCancel(ctx)))
			}()
			rule(b)
		})
	}
}

type bed struct {
	*testing.T
	store.Broker
	ctx        context.Context
	connect    func(*testing.T, string) Client
	clients    []Client
	delivering sync.WaitGroup
}

func (b *bed) must(err error) {
	if b.Helper(); err != nil {
		b.Fatal(err)
	}
}

// consumer starts a process, and waits until it consumes.
func (b *bed) consumer(n int, c step.Controller) Client {
	path, err := b.Connect(b.ctx, n)
	b.must(err)
	if c != nil {
		b.must(path.SetController(c))
	}
	client := b.connect(b.T, path.URL())
	b.clients = append(b.clients, client)
	b.must(process.Poll(b.ctx, nil, func() bool { return b.Consumes(n, Input) }))
	return client
}

// deliver makes an attempt, and checks that the client gets its message.
func (b *bed) deliver(n int, to Client, body string) (settled func(want store.Settlement)) {
	b.Helper()
	return b.deliverMessage(n, to, store.Message{Operation: body, Queue: Input, Body: []byte(body)}, body)
}

func (b *bed) deliverMessage(n int, to Client, m store.Message, body string) (settled func(want store.Settlement)) {
	b.Helper()
	var got store.Settlement
	done := make(chan error, 1)
	b.delivering.Go(func() {
		var err error
		got, err = b.Deliver(b.ctx, n, m)
		done <- err
	})
	received, err := to.Receive(b.ctx)
	if b.must(err); received != body {
		b.Fatalf("process %d got %q, want %q", n, received, body)
	}
	return func(want store.Settlement) {
		b.Helper()
		if b.must(<-done); got != want {
			b.Fatalf("the delivery of %q ended as %+v, want %+v", body, got, want)
		}
	}
}

var (
	acknowledged = store.Settlement{Fate: store.Acknowledged}
	lost         = store.Settlement{Fate: store.Lost}
	redelivered  = store.Settlement{Fate: store.Acknowledged, Redelivered: true}
)

func (b *bed) complete(n int, c Client, body string, want store.Settlement) {
	b.Helper()
	settled := b.deliver(n, c, body)
	b.must(c.Acknowledge(b.ctx))
	settled(want)
}

func (b *bed) deliversToOne() {
	first, second := b.consumer(1, nil), b.consumer(2, nil)
	b.complete(2, second, "a", acknowledged)
	b.complete(2, second, "b", acknowledged)
	b.complete(1, first, "c", acknowledged)
	b.complete(1, first, "a", acknowledged)
	if b.Consumes(1, Output) {
		b.Error("a process is said to consume a queue that it does not")
	}
}

func (b *bed) deliversBeside() {
	first, second := b.consumer(1, nil), b.consumer(2, nil)
	settled := b.deliver(1, first, "a")
	b.complete(2, second, "a", acknowledged)
	b.must(first.Acknowledge(b.ctx))
	settled(acknowledged)
}

func (b *bed) keepsLost() {
	first, second := b.consumer(1, nil), b.consumer(2, nil)
	settled := b.deliver(1, first, "a")
	first.Kill()
	b.Revoke(1)
	settled(lost)
	b.must(b.Redeliver(b.ctx))
	b.complete(2, second, "b", acknowledged)
	b.complete(2, second, "a", redelivered)
}

func (b *bed) capturesOnce() {
	c := b.consumer(1, nil)
	b.complete(1, c, "of the test", acknowledged)
	b.must(c.Publish(b.ctx, Output, `{"n":1}`))
	changes, err := b.Changes(b.ctx)
	b.must(err)
	if len(changes) != 1 || changes[0].Table != effect.MessagesTo+Output || !strings.Contains(string(changes[0].New), `"payload":{"n":1}`) {
		b.Fatalf("changes are %+v, want the one message", changes)
	}
	if changes, err = b.Changes(b.ctx); err != nil || len(changes) > 0 {
		b.Fatalf("the second call gave %+v, %v", changes, err)
	}
}

func (b *bed) followsCopies() {
	c, retries := b.consumer(1, nil), b.Retries()
	m := store.Message{Operation: "a", Queue: Input, Body: []byte("key-1")}
	attempt := func(gets, passesTo string, want store.Settlement) {
		f := &store.Followed{Message: m, Identity: []string{"key-1"}, IsWork: func(store.Output) bool { return false }}
		retries.Follow(f)
		settled := b.deliverMessage(1, c, retries.Next(m), gets)
		b.must(c.Publish(b.ctx, passesTo, gets+" again"))
		b.must(c.Acknowledge(b.ctx))
		settled(acknowledged)
		if got := retries.End(f, acknowledged); got != want {
			b.Fatalf("a message that is passed on to %s ends as %+v, want %+v", passesTo, got, want)
		}
	}
	attempt("key-1", Input, store.Settlement{Fate: store.Returned})
	b.complete(1, c, "between", acknowledged)
	attempt("key-1 again", Output, store.Settlement{Fate: store.DeadLettered, DeadLetters: Output})
	if changes, err := b.Changes(b.ctx); err != nil || len(changes) != 1 || changes[0].Table != effect.DeadLettersIn+Output {
		b.Fatalf("changes are %+v, %v; want the one dead letter", changes, err)
	}
}

func (b *bed) rewinds() {
	first := b.consumer(1, nil)
	saved, err := b.Broker.(store.Rewinder).Checkpoint(b.ctx)
	b.must(err)
	defer saved.Close(b.ctx)
	settled := b.deliver(1, first, "a")
	b.must(first.Publish(b.ctx, Input, "undone"))
	first.Kill()
	b.Revoke(1)
	settled(lost)
	_, err = saved.Rewind(b.ctx)
	b.must(err)
	if left, err := b.Backlog(b.ctx); left > 0 || err != nil {
		b.Fatalf("%d messages are left: %v", left, err)
	}
	second := b.consumer(2, nil)
	b.complete(2, second, "a", acknowledged)
	b.must(second.Publish(b.ctx, Input, "later"))
	if got, err := second.Receive(b.ctx); got != "later" {
		b.Fatalf("the consumer got %q, %v", got, err)
	}
}

// recorder notes the roles of the steps that have ended, and cuts those of one role.
type recorder struct {
	cuts step.Role
	cut  chan struct{} // takes a token for each

	mu    sync.Mutex
	roles []step.Role
}

func (r *recorder) Decide(_ context.Context, s *step.Step) wire.Action {
	if s.Role != "" && s.Role == r.cuts {
		return wire.Action{Verb: wire.CutBefore}
	}
	return wire.Action{}
}

func (r *recorder) Ended(s *step.Step, o step.Outcome) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if s.Role != "" {
		r.roles = append(r.roles, s.Role)
	}
	if o.End == wire.Unsent {
		select {
		case r.cut <- struct{}{}:
		default:
		}
	}
}

func (b *bed) showsSteps() {
	r := new(recorder)
	c := b.consumer(1, r)
	settled := b.deliver(1, c, "a")
	b.must(c.Publish(b.ctx, Output, "b"))
	b.must(c.Acknowledge(b.ctx))
	settled(acknowledged)
	r.mu.Lock()
	defer r.mu.Unlock()
	if want := []step.Role{step.Delivers, step.Publishes, step.Acknowledges}; !slices.Equal(r.roles, want) {
		b.Errorf("the steps were %v, want %v", r.roles, want)
	}
}

func (b *bed) losesAcknowledgement() {
	r := &recorder{cuts: step.Acknowledges, cut: make(chan struct{}, 1)}
	first, second := b.consumer(1, r), b.consumer(2, nil)
	settled := b.deliver(1, first, "a")
	b.delivering.Go(func() { _ = first.Acknowledge(b.ctx) }) // whether the client learns of the cut depends on the protocol
	select {
	case <-r.cut:
	case <-b.ctx.Done():
		b.Fatal("the acknowledgement was no step")
	}
	first.Kill()
	b.Revoke(1)
	settled(lost)
	b.complete(2, second, "a", redelivered)
}
