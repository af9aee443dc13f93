// Package rabbitmq is the driver for RabbitMQ. A real broker keeps and routes the messages, and a proxy that follows
// AMQP 0-9-1 turns publishing, delivering and acknowledging into steps.
package rabbitmq

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strconv"
	"sync"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/idemstorm/idemstorm/harness/base/install"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/broker"
	"github.com/idemstorm/idemstorm/harness/target/peer"
	"github.com/idemstorm/idemstorm/harness/wire"
)

const name = "rabbitmq"

// Driver starts a virtual host in a RabbitMQ that all testbeds share.
var Driver = store.Driver{
	Name: name, Title: "RabbitMQ",
	Signs:   peer.SignsOf("RabbitMQ"),
	Speaks:  speaks,
	Server:  func(string) install.Server { return packaged },
	Prepare: func() { sharedServer() },
	Start:   start,
	Join:    join,
}

// host is one virtual host. It implements store.Broker.
type host struct {
	broker.Deliveries
	broker.Published

	server  *server // nil if the broker is the user's
	addr    string
	name    string
	secure  bool // the broker speaks TLS
	control *control

	supplying sync.Mutex // held while a queue or exchange is made for the service

	mu    sync.Mutex // guards the following, and the state of all paths, sessions and channels
	paths []*path
	topology
	due       map[string]*due
	settling  []settlement         // between take and finish
	originals map[string]*delivery // by the operation of the message that Repeat has published for it
	spare     map[shelfKind][]*shelf
	replyTo   map[string]bool // of the messages of the test; a reply is an answer, and no change
}

func start(ctx context.Context, spec store.Spec) (store.Store, error) {
	s := sharedServer()
	name, err := s.addHost(ctx)
	if err != nil {
		return nil, err
	}
	h, err := open(ctx, "amqp://guest:guest@"+s.addr+"/"+name)
	if err != nil {
		return nil, errors.Join(err, s.deleteHost(name))
	}
	h.server, h.folder = s, spec.Folder
	return h, nil
}

func join(ctx context.Context, spec store.Spec, address string) (store.Store, error) {
	h, err := open(ctx, address)
	if err != nil {
		return nil, fmt.Errorf("%w; correct the URL, or write rabbitmq in its place for a broker of the test", err)
	}
	h.folder = spec.Folder
	return h, nil
}

func open(ctx context.Context, address string) (*host, error) {
	u, err := amqp.ParseURI(address)
	if bad := (*url.Error)(nil); errors.As(err, &bad) { // its text has the password
		err = bad.Err
	}
	if err != nil {
		return nil, fmt.Errorf("read the URL of RabbitMQ: %w", err)
	}
	h := &host{
		addr: net.JoinHostPort(u.Host, strconv.Itoa(u.Port)), name: u.Vhost, secure: u.Scheme == "amqps",
		topology: newTopology(), due: map[string]*due{}, spare: map[shelfKind][]*shelf{},
		originals: map[string]*delivery{}, replyTo: map[string]bool{"": true},
	}
	h.Offer = h.offer
	if h.control, err = dialControl(ctx, u); err != nil {
		return nil, fmt.Errorf("connect to RabbitMQ at %s: %w", h.addr, err)
	}
	return h, nil
}

// isOurs reports whether the test has started the broker, and so may change log-ins, and make and delete queues.
func (h *host) isOurs() bool { return h.server != nil }

// path is the way of one process to the broker.
type path struct {
	broker.Gate
	host    *host
	process int
	proxy   *wire.Proxy
	life    context.Context // ends with stop
	stop    context.CancelFunc
	wake    chan struct{} // holds one token; see dispatch

	certificate store.Certificate

	sessions []*session
	offers   []*broker.Delivery // wait for a consumer, the oldest first
}

// Connect implements store.Store.
func (h *host) Connect(_ context.Context, process int) (store.Path, error) {
	p := &path{host: h, process: process, wake: make(chan struct{}, 1)}
	var err error
	if p.proxy, err = wire.Listen(wire.Options{Upstream: h.addr, Serve: p.serve}); err != nil {
		return nil, err
	}
	p.life, p.stop = context.WithCancel(context.Background())
	p.proxy.Go(func() { p.dispatch(p.life) })
	h.mu.Lock()
	defer h.mu.Unlock()
	h.paths = append(h.paths, p)
	return p, nil
}

// URL implements store.Path.
func (p *path) URL() string { return "amqp://guest:guest@" + p.proxy.Addr() }

// Link implements store.Path.
func (p *path) Link() *wire.Proxy { return p.proxy }

// pathOf returns the path of a process; nil for none. The caller holds mu.
func (h *host) pathOf(process int) *path {
	if i := slices.IndexFunc(h.paths, func(p *path) bool { return p.process == process }); i >= 0 {
		return h.paths[i]
	}
	return nil
}

// Redeliver implements store.Broker. RabbitMQ has no time-out to end: it delivers again when a connection is gone.
func (h *host) Redeliver(context.Context) error { return nil }

// Close implements store.Store.
func (h *host) Close(context.Context) (err error) {
	h.mu.Lock()
	paths := h.paths
	h.paths = nil
	h.mu.Unlock()
	h.control.close()
	for _, p := range paths {
		p.stop()
		err = errors.Join(err, p.proxy.Close())
		h.Deliveries.Revoke(p.process)
	}
	if h.isOurs() {
		err = errors.Join(err, h.server.deleteHost(h.name))
	}
	return err
}
