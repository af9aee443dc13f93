package pgwire

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/wire"
)

// Options says where a proxy listens and which database it leads to.
type Options struct {
	// Upstream is the database: host:port, or the path of a Unix socket.
	Upstream string
	// Addr is where to listen; empty is a free port on 127.0.0.1.
	Addr string
	// Seed makes jitter repeatable.
	Seed uint64
	// Controller decides on every step; without one, all steps pass.
	Controller Controller
	// Follow makes the proxy follow the protocol without a controller yet, so
	// that one set later knows what was prepared before. It costs speed.
	Follow bool
	// Params keeps bound parameters in the steps. They may hold secrets.
	Params bool
	// Texts sees the text of each statement; nil for none.
	Texts TextReader
	// Earlier returns the id of an exported snapshot, if a connection is to see the data of that time; otherwise "". It may be nil.
	Earlier func(Conn) string
}

// ErrNotFollowing is returned by SetController on a proxy that passes bytes unread.
var ErrNotFollowing = errors.New("pgwire: the proxy does not follow the protocol (Options.Follow)")

// Proxy is the path of clients to a database.
type Proxy struct {
	*wire.Proxy

	opts    Options
	control atomic.Pointer[Controller]

	mu       sync.Mutex // guards sessions
	sessions map[*session]struct{}
}

// Listen starts a proxy. The caller must Close it.
func Listen(opts Options) (p *Proxy, err error) {
	p = &Proxy{opts: opts, sessions: map[*session]struct{}{}}
	p.control.Store(&opts.Controller)
	p.Proxy, err = wire.Listen(wire.Options{Upstream: opts.Upstream, Addr: opts.Addr, Seed: opts.Seed, Serve: p.serve})
	if err != nil {
		return nil, err
	}
	return p, nil
}

// SetController lets another controller, or none (nil), decide on every step that
// arrives from now on. A step that is being decided stays with the previous one.
func (p *Proxy) SetController(c Controller) error {
	if !p.follows() {
		return ErrNotFollowing
	}
	p.control.Store(&c)
	return nil
}

func (p *Proxy) follows() bool { return p.opts.Follow || p.opts.Controller != nil }

// serve runs a connection from its first byte to its last.
func (p *Proxy) serve(c *wire.Conn) {
	r := bufio.NewReaderSize(c.Client, wire.ChunkSize)
	if !c.AwaitOpen(r) {
		return
	}
	first, r, ok := readStartup(c, r)
	if !ok || !c.AwaitOpen(r) || !c.Connect() {
		return
	}
	if first.cancel {
		if _, err := c.Server.Write(first.raw); err == nil {
			c.Proxy.Count.Cancels.Add(1)
			p.cancelHeld(binary.BigEndian.Uint32(first.raw[8:]))
			// The database closes the connection once it has acted on the request.
			_ = c.Server.SetReadDeadline(time.Now().Add(wire.DialTimeout))
			_, _ = io.Copy(io.Discard, c.Server)
		}
		return
	}
	if c.Guest != nil {
		if first, r, ok = admit(c, first, r); !ok {
			return
		}
	}
	r = withTexts(r, first, p.opts.Texts)
	if !p.follows() {
		_, _ = c.Up.Write(first.raw) // if that fails, the server has closed, and may have said why
		pass(c, r)
		return
	}
	s := newSession(p, c, first)
	p.mu.Lock()
	p.sessions[s] = struct{}{}
	p.mu.Unlock()
	defer func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		delete(p.sessions, s)
	}()
	s.send(first.raw)
	s.run(r)
}

// pass copies both directions and reads message headers only: upwards to count statements, downwards to see the end of authentication.
func pass(c *wire.Conn, client io.Reader) {
	var up, down headerReader
	c.Pass(client, func(chunk []byte) {
		up.scan(chunk, func(kind byte) {
			if kind == 'Q' || kind == 'E' || kind == 'F' { // these run a statement
				c.Proxy.Count.Statements.Add(1)
			}
		})
	}, func(chunk []byte) {
		if !c.Busy.Load() {
			down.scan(chunk, func(kind byte) {
				if kind == 'Z' {
					c.Busy.Store(true)
				}
			})
		}
	})
}

// cancelHeld tells the controller that the client of a backend wants to cancel. If the
// backend's session has no held step, the request concerns the database alone.
func (p *Proxy) cancelHeld(pid uint32) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for s := range p.sessions {
		if s.client.Load().PID == pid {
			if cancel := s.cancelHeld.Load(); cancel != nil {
				(*cancel)(wire.ErrCanceled)
			}
		}
	}
}
