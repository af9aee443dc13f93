//go:build live

package drivers

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/store"
	mongostore "github.com/idemstorm/idemstorm/harness/store/mongo"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/store/step/durable"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// What every driver promises. What a broker promises besides is in brokertest.
func TestEveryDriverKeepsThePromisesOfTheSeam(t *testing.T) {
	for _, d := range All {
		if d.Name != mongostore.Driver.Name { // Debian lacks it, so it has a test of its own
			t.Run(d.Name, func(t *testing.T) { conform(t, d) })
		}
	}
}

func conform(t *testing.T, d store.Driver) {
	t.Parallel()
	c, found := clients[d.Name]
	if !found {
		t.Fatal("add a client for this driver to clients_test.go")
	}
	b := open(t, d, c)
	t.Run("each write is one change", b.eachWriteIsOneChange)
	t.Run("a rewind makes the same write new, and keeps earlier ones", b.aRewindMakesTheSameWriteNew)
	t.Run("another store takes the state of a checkpoint", b.anotherStoreTakesAState)
	t.Run("a running store takes an earlier and a later state", b.aRunningStoreLoadsAState)
	if d.InFiles { // it has no wire
		return
	}
	t.Run("a held step has no effect until it is released", b.aHeldStepHasNoEffectYet)
	t.Run("a step that is cut before has no effect", b.aStepThatIsCutBeforeHasNoEffect)
	if d.Data.Export != nil || len(d.Faults) > 0 { // each database
		t.Run("an error reaches the client, and has no effect", func(t *testing.T) { b.anErrorReachesTheClient(t, d.Faults) })
	}
	t.Run("a controller sees only its own path, until it is taken away", b.aControllerSeesOnlyItsPath)
	t.Run("closing ends the paths", b.closingEndsThePaths)
}

func (b *bed) send(ctx context.Context, process int) error {
	return b.write(ctx, b.routes[process].URL(), int(b.written.Add(1)))
}

func (b *bed) expectChanges(t *testing.T, want int) {
	t.Helper()
	changes, err := b.recorder.Read(t.Context())
	if check(t, err); len(changes) != want {
		t.Fatalf("want %d changes, got %+v", want, changes)
	}
}

// control lets a function decide on the writes of the server. ended gets their outcomes.
func (b *bed) control(t *testing.T, decide func() wire.Action) (ended <-chan step.Outcome) {
	c := &controller{t: t, decide: decide, ended: make(chan step.Outcome, 100)}
	check(t, b.routes[server].SetController(c))
	t.Cleanup(func() { check(t, b.routes[server].SetController(nil)) })
	return c.ended
}

type controller struct {
	t      *testing.T
	decide func() wire.Action
	ended  chan step.Outcome
	writes sync.Map
}

func (c *controller) Decide(ctx context.Context, s *step.Step) wire.Action {
	if s.Analyse(ctx); s.Setup || !s.Writes || !strings.Contains(s.Text, place) {
		return wire.Action{}
	}
	if s.Form == "" || s.Conn == 0 {
		c.t.Errorf("this step lacks its form or its connection: %+v", s)
	}
	if traits := s.Store.Traits(); traits.Title == "" || traits.Parsed != (s.Interpreted != nil) || traits.SQL != (s.SQL != "") {
		c.t.Errorf("schedule/stores.go says %+v about this step: %+v", traits, s)
	}
	c.writes.Store(s, true)
	return c.decide()
}

func (c *controller) Ended(s *step.Step, o step.Outcome) {
	if _, isWrite := c.writes.Load(s); isWrite && len(c.ended) < cap(c.ended)/2 { // a client may try again and again
		c.ended <- o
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

func (b *bed) eachWriteIsOneChange(t *testing.T) {
	for _, process := range []int{server, companion} {
		check(t, b.send(t.Context(), process))
		b.expectChanges(t, 1)
	}
	b.expectChanges(t, 0)
}

func (b *bed) aHeldStepHasNoEffectYet(t *testing.T) {
	held, sent := make(chan struct{}, 1), make(chan error, 1)
	released, release := context.WithCancel(t.Context())
	defer release()
	ended := b.control(t, func() wire.Action {
		held <- struct{}{}
		<-released.Done()
		return wire.Action{}
	})
	go func() { sent <- b.send(t.Context(), server) }()
	receive(t, held)
	b.expectChanges(t, 0)
	release()
	if check(t, receive(t, sent)); len(ended) != 1 {
		t.Fatalf("the client has its answer, and the step has ended %d times", len(ended))
	}
	if o := <-ended; o.End != wire.Answered || o.Code != "" || o.After != durable.Committed {
		t.Errorf("it ended so: %+v", o)
	}
	b.expectChanges(t, 1)
}

func (b *bed) aStepThatIsCutBeforeHasNoEffect(t *testing.T) {
	ended := b.control(t, func() wire.Action { return wire.Action{Verb: wire.CutBefore} })
	ctx, giveUp := context.WithCancel(t.Context())
	defer giveUp()
	sent := make(chan error, 1)
	go func() { sent <- b.send(ctx, server) }()
	if o := receive(t, ended); o.End != wire.Unsent || o.Wrote {
		t.Errorf("it ended so: %+v", o)
	}
	if giveUp(); receive(t, sent) == nil {
		t.Error("the client was told of a success")
	}
	b.expectChanges(t, 0)
}

func (b *bed) anErrorReachesTheClient(t *testing.T, faults []store.Fault) {
	at := slices.IndexFunc(faults, func(f store.Fault) bool { return f.Action.Verb == wire.Fail })
	if at < 0 {
		t.Fatal("the driver has no error among its faults")
	}
	b.control(t, func() wire.Action { return faults[at].Action })
	if b.send(t.Context(), server) == nil {
		t.Error("the client was told of a success")
	}
	b.expectChanges(t, 0)
}

func (b *bed) aControllerSeesOnlyItsPath(t *testing.T) {
	ended := b.control(t, func() wire.Action { return wire.Action{} })
	check(t, b.send(t.Context(), companion))
	check(t, b.routes[server].SetController(nil))
	if check(t, b.send(t.Context(), server)); len(ended) > 0 {
		t.Error("it has seen a write")
	}
}

func (b *bed) closingEndsThePaths(t *testing.T) {
	check(t, b.set.Close(t.Context()))
	if b.idle != nil {
		check(t, b.idle.SetReadDeadline(time.Now().Add(time.Minute)))
		if _, err := io.ReadAll(b.idle); errors.Is(err, os.ErrDeadlineExceeded) {
			t.Error("a connection is still open")
		}
	}
	for process, r := range b.routes {
		if r.Link() == nil {
			continue
		}
		ours, theirs := net.Pipe() // its port may belong to another test by now
		refused := r.Link().Stats().Refused
		if r.Link().Accept(theirs); r.Link().Stats().Refused == refused {
			t.Errorf("the path of process %d still takes connections", process)
		}
		_ = ours.Close()
	}
}
