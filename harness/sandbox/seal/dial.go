package seal

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net"
	"net/netip"
	"strconv"
	"sync"
	"syscall"
	"time"
)

// Localhost is Dial.Host for every address by which a process means its own machine.
const Localhost = "localhost"

// Dial is a connect call of the service, which waits until it is accepted or refused. It is valid until the function that
// got it returns.
type Dial struct {
	From Process
	Host string // the name that was looked up, in lower case; Localhost; or else the IP address
	Port int
	Path string // of a Unix socket, instead of Host and Port
	Via  string // the host:port of a Forwarder that the process has dialled in their place; "" in the sealed network

	// Within connects to the same address in the space of the process. It is nil unless that is Recorded.
	Within func(context.Context) (net.Conn, error)

	space  *Space
	trace  *Trace // may be nil
	actor  Actor
	ctx    context.Context
	caller *caller  // nil once the call has its answer
	conn   net.Conn // accepted, and not yet given away
	left   bool     // see HasLeft
}

func (s *Space) newDial(c *caller) *Dial {
	trace := s.trace.Load()
	return &Dial{From: s.who, space: s, trace: trace, actor: trace.actor(c.pid()), ctx: s.network.ctx, caller: c}
}

// NoteStore says that a store of the test answers the dial; see Listener.UsesStore.
func (d *Dial) NoteStore() {
	if d.space != nil {
		d.space.usesStore.Store(true)
		d.trace.noteServing(d.actor)
	}
}

// HasLeft says whether Peek has found the connection closed. The client has then only looked whether the port is open.
func (d *Dial) HasLeft() bool { return d.left }

// Addr is host:port, with 127.0.0.1 for Localhost, or the path.
func (d *Dial) Addr() string {
	host := d.Host
	if host == Localhost {
		host = localhost.String()
	}
	return cmp.Or(d.Path, net.JoinHostPort(host, strconv.Itoa(d.Port)))
}

// Context ends when the testbed closes.
func (d *Dial) Context() context.Context { return d.ctx }

func (d *Dial) connect() (err error) {
	if c := d.caller; c != nil {
		d.caller = nil
		d.conn, err = c.accept()
	}
	if err == nil && d.conn == nil {
		err = errors.New("the connection is gone")
	}
	return err
}

// Peek completes the call, and returns up to n of the first bytes that the client sends within a time. They can still be
// read from the connection. After Peek, a dial that nobody takes is reset, and no longer refused.
func (d *Dial) Peek(n int, within time.Duration) []byte {
	if d.connect() != nil {
		return nil
	}
	raw, err := d.conn.(syscall.Conn).SyscallConn()
	if err != nil {
		return nil
	}
	// The errors below mean that the client has sent nothing.
	_ = d.conn.SetReadDeadline(time.Now().Add(within))
	defer func() { _ = d.conn.SetReadDeadline(time.Time{}) }()
	first, got := make([]byte, n), 0
	_ = raw.Read(func(fd uintptr) (done bool) {
		got, _, err = syscall.Recvfrom(int(fd), first, syscall.MSG_PEEK)
		return err != syscall.EAGAIN
	})
	if got <= 0 {
		d.left = err != syscall.EAGAIN
		return nil
	}
	return first[:got]
}

// Accept completes the call, and returns the server's end: a *net.TCPConn or a *net.UnixConn. The caller closes it.
func (d *Dial) Accept() (conn net.Conn, err error) {
	err = d.connect()
	conn, d.conn = d.conn, nil
	return conn, err
}

// forwardWithin bounds the wait for a listener of the test to accept a connection.
const forwardWithin = 10 * time.Second

// Forward connects the client to a listener of the test at host:port. If it can, it gives the process a socket that is
// connected there. After Peek it cannot; then it copies the bytes, and returns when the connection has ended.
func (d *Dial) Forward(addr string) {
	if to, err := netip.ParseAddrPort(addr); err == nil && to.Addr().IsLoopback() && d.caller != nil && d.caller.join(to) {
		d.caller = nil
		return
	}
	if server, err := (&net.Dialer{Timeout: forwardWithin}).DialContext(d.ctx, "tcp", addr); err == nil {
		d.Relay(d.ctx, server)
	}
}

// Relay accepts the dial, and copies between it and a server until they or the context end. It closes both.
func (d *Dial) Relay(ctx context.Context, server net.Conn) {
	if client, err := d.Accept(); err == nil {
		relay(ctx, client, server)
	} else {
		reset(server)
	}
}

// proceed lets the kernel make the call within the space.
func (d *Dial) proceed() {
	d.caller.proceed()
	d.caller = nil
}

// finish refuses a dial that nobody has taken.
func (d *Dial) finish() {
	if d.caller != nil {
		d.caller.refuse()
	}
	if d.conn != nil {
		reset(d.conn)
	}
}

// relay copies between two connections until both directions or the context have ended, and closes them. A reset of one
// resets the other.
func relay(ctx context.Context, a, b net.Conn) {
	abort := func() { reset(a); reset(b) }
	defer context.AfterFunc(ctx, abort)()
	pass := func(to, from net.Conn) {
		_, err := io.Copy(to, from)
		if half, ok := to.(interface{ CloseWrite() error }); err != nil || !ok || half.CloseWrite() != nil {
			abort()
		}
	}
	var back sync.WaitGroup
	back.Go(func() { pass(a, b) })
	pass(b, a)
	back.Wait()
	_, _ = a.Close(), b.Close() // all was written
}

// reset closes a connection so that its peer sees a reset. It fails only if the connection is gone already.
func reset(c net.Conn) {
	if tcp, ok := c.(*net.TCPConn); ok {
		_ = tcp.SetLinger(0)
	}
	_ = c.Close()
}
