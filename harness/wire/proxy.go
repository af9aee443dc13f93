package wire

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/loopback"
)

// DialTimeout bounds the wait for the server to accept a connection.
const DialTimeout = 10 * time.Second

// Options says where a proxy listens and where it leads to.
type Options struct {
	// Upstream is the server: host:port, or the path of a Unix socket.
	Upstream string
	// Addr is where to listen; empty is a free port on 127.0.0.1.
	Addr string
	// Seed makes jitter repeatable.
	Seed uint64
	// Serve runs a connection from its first byte to its last. Without it, bytes pass unread.
	Serve func(*Conn)
}

// Proxy is a path to a server. It passes every connection on, as its link allows.
type Proxy struct {
	Count Counters

	opts     Options
	listener net.Listener
	upstream atomic.Pointer[string]
	link     atomic.Pointer[linkState] // every chunk of every connection reads it

	ctx    context.Context // ends with Close
	cancel context.CancelFunc
	wg     sync.WaitGroup // every goroutine of the proxy and its connections

	mu     sync.Mutex // guards what follows
	conns  map[*Conn]struct{}
	lastID uint64

	flapMu   sync.Mutex // held across a change of link
	stopFlap func()     // nil unless the link flaps
}

// Listen starts a proxy. The caller must Close it.
func Listen(opts Options) (*Proxy, error) {
	if opts.Upstream == "" {
		return nil, errors.New("wire: no upstream address")
	}
	if opts.Serve == nil {
		opts.Serve = func(c *Conn) {
			r := bufio.NewReaderSize(c.Client, ChunkSize)
			if c.AwaitOpen(r) && c.Connect() {
				c.Busy.Store(true)
				c.Pass(r, nil, nil)
			}
		}
	}
	listener, err := loopback.Listen(opts.Addr)
	if err != nil {
		return nil, fmt.Errorf("wire: %w", err)
	}
	p := &Proxy{opts: opts, listener: listener, conns: map[*Conn]struct{}{}}
	p.link.Store(&linkState{changed: make(chan struct{})})
	p.SetUpstream(opts.Upstream)
	p.ctx, p.cancel = context.WithCancel(context.Background())
	p.wg.Go(p.accept)
	return p, nil
}

// Addr is the host:port that clients connect to.
func (p *Proxy) Addr() string { return p.listener.Addr().String() }

// SetUpstream sends new connections to another server. Open ones stay where they are; Reset makes their clients connect again.
func (p *Proxy) SetUpstream(addr string) { p.upstream.Store(&addr) }

// Go runs a function that Close waits for.
func (p *Proxy) Go(f func()) { p.wg.Go(f) }

// SetLink puts the path into the given condition, at once, for open and new connections alike. Link{} heals it. It returns when the condition is in
// force.
func (p *Proxy) SetLink(l Link) {
	p.flapMu.Lock()
	defer p.flapMu.Unlock()
	if p.stopFlap != nil {
		p.stopFlap()
		p.stopFlap = nil
	}
	p.apply(l)
	if l.Flap.Bad <= 0 || l.Flap.Good <= 0 {
		return
	}

	ctx, cancel := context.WithCancel(p.ctx)
	done := make(chan struct{})
	p.stopFlap = func() {
		cancel()
		<-done // a late change must not undo the link that follows
	}
	p.wg.Go(func() {
		defer close(done)
		for sleep(ctx, l.Flap.Bad) {
			p.apply(Link{})
			if !sleep(ctx, l.Flap.Good) {
				return
			}
			p.apply(l)
		}
	})
}

// apply puts a link in force. No connection survives Refuse: one that was accepted before is reset here, and one that comes later is refused.
func (p *Proxy) apply(l Link) {
	next := &linkState{state: l.State, up: l.Up, down: l.Down, changed: make(chan struct{})}
	if l.State == Hang || l.State == Refuse { // what a hanging link holds must not pass before the reset
		next.up.Hold, next.down.Hold = true, true
	}
	p.mu.Lock()
	close(p.link.Swap(next).changed)
	p.mu.Unlock()
	if l.State == Refuse {
		p.Reset()
	}
}

// Reset breaks every open connection now and returns how many there were.
func (p *Proxy) Reset() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	n := 0
	for c := range p.conns {
		if c.End(ByReset) {
			n++
		}
	}
	return n
}

// Close stops listening, resets all connections and waits for every goroutine of the proxy. That includes calls of a controller, which must return
// when their context ends.
func (p *Proxy) Close() error {
	p.SetLink(Link{})
	p.cancel()
	err := p.listener.Close()
	p.Reset()
	p.wg.Wait()
	if err != nil && !errors.Is(err, net.ErrClosed) {
		return fmt.Errorf("wire: close listener: %w", err)
	}
	return nil
}

func (p *Proxy) accept() {
	for {
		client, err := p.listener.Accept()
		if err != nil {
			if p.ctx.Err() != nil || errors.Is(err, net.ErrClosed) {
				return
			}
			// Most likely there are no file descriptors left: let some connections end first.
			if !sleep(p.ctx, 10*time.Millisecond) {
				return
			}
			continue
		}
		p.Accept(client)
	}
}

// Accept serves a connection that was accepted elsewhere like one of the proxy's own. It returns at once.
func (p *Proxy) Accept(client net.Conn) { p.serve(client, nil) }

// Take is Accept for the connection of a guest.
func (p *Proxy) Take(client net.Conn, g Guest) { p.serve(client, &g) }

func (p *Proxy) serve(client net.Conn, g *Guest) {
	p.Count.Accepted.Add(1)
	p.mu.Lock() // Close takes it before it waits for the goroutines
	defer p.mu.Unlock()
	if p.ctx.Err() != nil || p.link.Load().state == Refuse {
		p.Count.Refused.Add(1)
		reset(client)
		return
	}
	p.lastID++
	c := &Conn{Proxy: p, ID: p.lastID, Client: client, Guest: g}
	c.ctx, c.cancel = context.WithCancel(p.ctx)
	p.conns[c] = struct{}{}
	p.Count.Active.Add(1)
	p.wg.Go(func() {
		defer func() {
			c.End(Quietly)
			p.mu.Lock()
			defer p.mu.Unlock()
			delete(p.conns, c)
			p.Count.Active.Add(-1)
		}()
		p.opts.Serve(c)
	})
}

// wrapper is a connection on top of another one, as that of TLS is.
type wrapper interface{ NetConn() net.Conn }

// reset closes a connection so that its peer sees a reset, not an orderly end.
func reset(c net.Conn) {
	for layer, ok := c.(wrapper); ok; layer, ok = c.(wrapper) { // the end of TLS would be orderly
		c = layer.NetConn()
	}
	if tcp, ok := c.(*net.TCPConn); ok {
		_ = tcp.SetLinger(0) // fails only on a connection that is gone already
	}
	_ = c.Close()
}

// sleep waits for d, or returns false when ctx ends first.
func sleep(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-ctx.Done():
		return false
	}
}
