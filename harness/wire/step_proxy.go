package wire

import (
	"bufio"
	"errors"
	"sync/atomic"
)

// FollowOptions says where a proxy for one protocol listens and which server it leads to.
type FollowOptions struct {
	Upstream string // host:port, or the path of a Unix socket
	Addr     string // where to listen; empty is a free port on 127.0.0.1
	Seed     uint64 // makes jitter repeatable
	Follow   bool   // a controller may be set; without it, bytes pass unread
	Secure   bool   // clients may speak TLS, which ends at the proxy
}

// ErrNotFollowing is returned by SetController on a proxy that passes bytes unread.
var ErrNotFollowing = errors.New("wire: the proxy does not follow the protocol (Options.Follow)")

// StepProxy is a proxy that follows a protocol, and asks a controller of type C about its steps.
type StepProxy[C any] struct {
	*Proxy
	follow  bool
	control atomic.Pointer[C]
}

// Follow starts a proxy. run runs a connection that is followed, from the first byte of the session. The caller must Close the proxy.
func Follow[C any](o FollowOptions, run func(*StepProxy[C], *Conn, *bufio.Reader)) (p *StepProxy[C], err error) {
	p = &StepProxy[C]{follow: o.Follow}
	p.control.Store(new(C))
	options := Options{Upstream: o.Upstream, Addr: o.Addr, Seed: o.Seed}
	options.Serve = func(c *Conn) {
		r, open := bufio.NewReaderSize(c.Client, ChunkSize), false
		if open = c.AwaitOpen(r); open && o.Secure {
			r, open = c.PlainReader(r)
		}
		if !open || !c.Connect() {
			return
		}
		c.Busy.Store(true)
		if o.Follow || c.Guest != nil { // the log-in of a guest must be read
			run(p, c, r)
		} else {
			c.Pass(r, nil, nil)
		}
	}
	if p.Proxy, err = Listen(options); err != nil {
		return nil, err
	}
	return p, nil
}

// Controller decides on the next step; nil if none was set.
func (p *StepProxy[C]) Controller() C { return *p.control.Load() }

// SetController lets another controller, or none (nil), decide on every step that arrives from now on.
func (p *StepProxy[C]) SetController(c C) error {
	if !p.follow {
		return ErrNotFollowing
	}
	p.control.Store(&c)
	return nil
}
