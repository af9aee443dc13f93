package trigger

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/base/loopback"
	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/habit"
)

var message = Trigger{used: target.Target.Consumes, Open: openGateway}

// gateway is the entrance of a consumer. An attempt is a delivery, and its settlement is the answer. A delivery that is
// lost gets no answer. So a retry is the broker's own redelivery, and a duplicate is a second publication.
type gateway struct {
	Process
	server    loopback.Server
	afterwork *afterwork
	outputs   *outputs
	turns     turns
	premature atomic.Bool

	mu   sync.Mutex
	life <-chan struct{} // the end of a start; the broker may have given messages to it; nil after these were taken back
	hide func()          // ends showSteps; nil before that
}

func openGateway(ctx context.Context, p Process) (Entrance, error) {
	g := &gateway{Process: p, afterwork: habit.Own[afterwork](p.Target), outputs: habit.Own[outputs](p.Target)}
	g.turns.look = func() usage { return usageOf(p.Replica.Process().PID()) }
	g.server.Handler = g
	p.Replica.Readiness = g
	if err := p.Stores.Tap(); err != nil {
		return nil, err
	}
	return g, g.server.Up(ctx)
}

func (g *gateway) URL() string { return g.server.URL() }

func (g *gateway) Premature() bool { return g.premature.Load() }

func (g *gateway) Close() error {
	g.follow()
	g.mu.Lock()
	if g.hide != nil {
		g.hide()
	}
	g.mu.Unlock()
	return g.server.Down()
}

// follow returns what the end of the process closes; nil if it does not run. It takes back the messages of one that has ended.
func (g *gateway) follow() <-chan struct{} {
	g.mu.Lock()
	defer g.mu.Unlock()
	var now <-chan struct{}
	if g.Running() {
		now = g.Exited()
	}
	if g.life != nil && g.life != now {
		for _, b := range store.Having[store.Broker](g.Stores) {
			b.Revoke(g.Number)
		}
	}
	g.life = now
	return now
}

// broker is the one from which the process consumes the queue; nil if there is none now.
func (g *gateway) broker() store.Broker {
	for _, b := range store.Having[store.Broker](g.Stores) {
		if b.Consumes(g.Number, g.Target.Message.Queue) {
			return b
		}
	}
	return nil
}

// Ready implements launch.Readiness.
func (g *gateway) Ready() bool { return g.follow() != nil && g.broker() != nil }

// Missing implements target.Readiness.
func (g *gateway) Missing() (why string, hopeless bool) {
	queue := g.Target.Message.Queue
	for _, b := range store.Having[store.Explainer](g.Stores) {
		if why, hopeless := b.Lacks(g.Number, queue); why != "" {
			return why, hopeless
		}
	}
	var others []string
	for _, b := range store.Having[store.Lister](g.Stores) {
		others = append(others, b.Consumed(g.Number)...)
	}
	switch {
	case len(others) > 0:
		return fmt.Sprintf("it consumes %s, and not %s; correct message.queue", strings.Join(others, ", "), queue), true
	case len(store.Having[store.Broker](g.Stores)) == 0:
		return "it has reached no broker; write one such as stores: {AMQP_URL: rabbitmq}", false
	}
	return fmt.Sprintf("it does not consume %s; check message.queue, and that it reads the variable under stores", queue), false
}

var statuses = map[store.Fate]int{
	store.Acknowledged: contract.StatusAcknowledged, store.Discarded: contract.StatusDiscarded,
	store.DeadLettered: contract.StatusDeadLettered, store.Returned: contract.StatusReturned,
}

func (g *gateway) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Header.Get(target.QueueHeader) == "" { // such as a setup request, if the consumer has a port too
		g.pass(w, r)
		return
	}
	m, err := g.read(r)
	var s store.Settlement
	if err == nil {
		s, err = g.deliver(r.Context(), m)
	}
	if err != nil || s.Fate == store.Lost {
		panic(http.ErrAbortHandler)
	}
	w.WriteHeader(statuses[s.Fate])
	if s.DeadLetters != "" {
		fmt.Fprint(w, "to ", s.DeadLetters)
	}
}

func (g *gateway) pass(w http.ResponseWriter, r *http.Request) {
	own, err := url.Parse(g.Replica.URL())
	if err != nil {
		panic(http.ErrAbortHandler)
	}
	proxy := httputil.NewSingleHostReverseProxy(own)
	proxy.Transport = alone.Transport
	proxy.ErrorHandler = func(http.ResponseWriter, *http.Request, error) { panic(http.ErrAbortHandler) }
	proxy.ServeHTTP(w, r)
}

// read makes the message of an attempt. Attempts with the same content belong to one operation.
func (g *gateway) read(r *http.Request) (m store.Message, err error) {
	m = store.Message{
		Queue: g.Target.Message.Queue, ID: r.Header.Get(target.MessageIDHeader), Key: r.Header.Get(target.MessageKeyHeader),
		Headers: map[string]string{},
	}
	for _, name := range g.Target.MessageHeaders() { // as the file spells them
		m.Headers[name] = r.Header.Get(name)
	}
	m.Body, err = io.ReadAll(r.Body)
	m.Operation = fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q %q %q %q", m.ID, m.Key, m.Headers, m.Body)))
	return m, err
}

// deliver waits while the process connects again, and then until it has settled the message or has ended.
func (g *gateway) deliver(ctx context.Context, m store.Message) (store.Settlement, error) {
	life := g.follow()
	if life == nil {
		return store.Settlement{Fate: store.Lost}, nil
	}
	var b store.Broker
	if err := process.Poll(ctx, life, func() bool { b = g.broker(); return b != nil }); err != nil {
		return store.Settlement{}, err
	}
	ctx, cancel := context.WithCancel(ctx)
	var watching sync.WaitGroup
	defer watching.Wait()
	defer cancel()
	watching.Go(func() {
		select {
		case <-life:
			g.follow()
			cancel()
		case <-ctx.Done():
		}
	})
	g.showSteps(b)
	return g.passingOn(ctx, b.Retries(), m, func(m store.Message) (store.Settlement, error) {
		activity, stop := g.Stores.Watch(g.Number)
		defer stop()
		s, err := b.Deliver(ctx, g.Number, m)
		if s.Fate == store.Acknowledged {
			g.afterwork.await(ctx, activity, g.turns.look)
			g.noteDatabase()
		}
		if activity.Premature() {
			g.premature.Store(true)
		}
		return s, err
	})
}

// noteDatabase tells the target that the consumer uses a SQL database. A file with a broker and a schema.command does not
// say so, and its outages would strike the broker instead.
func (g *gateway) noteDatabase() {
	if !g.Target.UsesSQL() && slices.ContainsFunc(g.Stores.Routes(), func(r *store.Route) bool {
		return r.Process == g.Number && r.To.Driver.SQL && r.Link() != nil && r.Link().Count.Accepted.Load() > 0
	}) {
		habit.Of(g.Target).UsesSQL.Store(true)
	}
}

// showSteps lets a broker follow the work of a consumer that acknowledges on a timer, so that only the first deliveries
// wait for that. All effects must be made by steps: otherwise the last step need not be the end of the work.
func (g *gateway) showSteps(b store.Broker) {
	timed, is := b.(store.Timed)
	g.mu.Lock()
	defer g.mu.Unlock()
	if !is || g.hide != nil {
		return
	}
	var steps *store.Activity
	e := g.Target.Evidence
	if g.Stores.HasFiles() || e.File.Path != "" || e.HTTP.Path != "" || len(e.Command) > 0 {
		g.hide = func() {}
	} else {
		steps, g.hide = g.Stores.Trace(g.Number)
	}
	timed.Follow(g.Number, steps, g.Target.Habits())
}
