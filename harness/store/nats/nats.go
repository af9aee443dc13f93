// Package nats is the driver of NATS with JetStream. It starts a nats-server, and follows the client protocol:
// https://docs.nats.io/reference/reference-protocols/nats-protocol
//
// The server chooses freely which client gets a message. So the driver takes the messages of each consumer, and answers
// the pull requests of the processes itself. A message of the test is stored in its stream like any other, but the
// driver acknowledges it there, and gives it to the chosen process as often as the consumer's configuration allows.
package nats

import (
	"bufio"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/install"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/provider/callkey"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/broker"
	"github.com/idemstorm/idemstorm/harness/target/peer"
	"github.com/idemstorm/idemstorm/harness/wire"
)

const name = "nats"

// Driver starts a nats-server with JetStream, which accepts any credentials.
var Driver = store.Driver{
	Name: name, Title: "NATS", Signs: peer.SignsOf("NATS"),
	Server: func(string) install.Server { return packaged },
	Start:  start,
}

type server struct {
	broker.Deliveries
	broker.Published
	program *program
	own     *client // of the driver
	secure  bool    // the target file asks for TLS
	stop    context.CancelFunc
	running sync.WaitGroup
	ids     callkey.Lives // of the messages that the service publishes
	held    sync.Map      // each delivery by its step, while that lasts

	loading sync.Mutex // held while streams and consumers are read or supplied

	mu        sync.Mutex // guards what follows, and all paths, sessions, consumers and deliveries
	paths     map[int]*path
	streams   map[string]streamConfig
	supplied  map[string]bool      // the streams that the driver has created
	consumers map[string]*consumer // by stream.name
	offers    []*offer             // see open
	ofTest    map[string]*delivery // by the subject that acknowledges them
	longest   time.Duration        // that a process has needed to settle one of those
	buckets   buckets
	changed   chan struct{} // is closed and replaced when a delivery may have become possible
}

func start(ctx context.Context, spec store.Spec) (store.Store, error) {
	program, err := startProgram(ctx, spec.Dir)
	if err != nil {
		return nil, err
	}
	s := &server{
		program: program, secure: strings.HasPrefix(spec.URL, "tls:"), paths: map[int]*path{},
		streams: map[string]streamConfig{}, supplied: map[string]bool{}, ofTest: map[string]*delivery{},
		changed: make(chan struct{}),
	}
	s.Offer = s.offer
	if s.own, err = dial(ctx, program.addr); err != nil {
		return nil, errors.Join(err, program.end())
	}
	life, stop := context.WithCancel(context.Background())
	s.stop = stop
	s.running.Go(func() { s.own.listen(s.pulled) })
	s.running.Go(func() { s.keepTime(life) })
	return s, nil
}

// wake lets all that wait look again. The caller holds mu.
func (s *server) wake() {
	close(s.changed)
	s.changed = make(chan struct{})
}

// path is the way of one process to the server.
type path struct {
	broker.Gate
	server  *server
	process int
	link    *wire.Proxy

	sessions map[*session]bool
	asked    []string // the streams and the consumers (stream.name) that it has looked for
}

// Connect implements store.Store.
func (s *server) Connect(_ context.Context, process int) (store.Path, error) {
	p := &path{server: s, process: process, sessions: map[*session]bool{}}
	link, err := wire.Follow(wire.FollowOptions{Upstream: s.program.addr, Follow: true},
		func(_ *wire.StepProxy[struct{}], c *wire.Conn, r *bufio.Reader) { p.serve(c, r) })
	if err != nil {
		return nil, err
	}
	p.link = link.Proxy
	s.mu.Lock()
	defer s.mu.Unlock()
	s.paths[process] = p
	return p, nil
}

// URL implements store.Path.
func (p *path) URL() string { return "nats://" + p.link.Addr() }

// Link implements store.Path.
func (p *path) Link() *wire.Proxy { return p.link }

// Consumes implements store.Broker.
func (s *server) Consumes(process int, subject string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.consumersOf(process, subject)) > 0
}

// Revoke implements store.Broker.
func (s *server) Revoke(process int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, o := range s.open() {
		owed := func(k *consumer) bool { return !o.done[k] }
		if given := slices.Collect(maps.Keys(o.given)); o.Process == process && given != nil && !slices.ContainsFunc(given, owed) {
			o.Settle(store.Acknowledged, "")
		}
	}
	s.Deliveries.Revoke(process)
	s.wake()
}

// Redeliver implements store.Broker. The messages of a connection come again as soon as it ends. What remains are those
// that a process has refused with a delay.
func (s *server) Redeliver(context.Context) (err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, k := range s.consumers {
		for _, d := range k.unsettled {
			if d.delayed {
				err = errors.Join(err, s.giveBack(d))
			}
		}
	}
	return err
}

// Backlog implements store.Broker.
func (s *server) Backlog(ctx context.Context) (n int, _ error) {
	consumed := map[string]int{} // how many deliveries its processes have; the server knows of no repetition
	s.mu.Lock()
	for id, k := range s.consumers {
		if k.acknowledges() && (k.used && k.config.Durable != "" || s.isAttached(k)) {
			consumed[id] = 0
			for _, d := range k.unsettled {
				if d.to != nil {
					consumed[id]++
				}
			}
		}
	}
	s.mu.Unlock()
	for id, taken := range consumed {
		var info consumerInfo
		if err := s.own.call(ctx, "CONSUMER.INFO."+id, nil, &info); err != nil && !isNotFound(err) {
			return 0, err
		}
		n += info.Pending + max(info.Unacknowledged, taken)
	}
	return n, nil
}

// Changes implements store.Logger.
func (s *server) Changes(ctx context.Context) ([]effect.Change, error) {
	messages, err := s.Published.Changes(ctx)
	s.mu.Lock()
	defer s.mu.Unlock()
	return append(messages, s.buckets.take()...), err
}

// Close implements store.Store.
func (s *server) Close(context.Context) (err error) {
	s.mu.Lock()
	paths := slices.Collect(maps.Values(s.paths))
	s.mu.Unlock()
	for _, p := range paths {
		err = errors.Join(err, p.link.Close())
	}
	s.stop()
	s.own.close()
	s.running.Wait()
	return errors.Join(err, s.program.end())
}
