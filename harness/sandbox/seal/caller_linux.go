package seal

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"time"

	"golang.org/x/sys/unix"

	"github.com/idemstorm/idemstorm/harness/sandbox/netwatch"
)

// caller is a connect call that waits, with its socket. Exactly one of proceed, refuse, accept and a successful join ends it.
type caller struct {
	call *netwatch.Call
	ns   *namespace
	ctx  context.Context
	fd   int            // this program's descriptor for the socket
	to   netip.AddrPort // zero for a Unix socket
}

func (s *Space) start(cmd *exec.Cmd) error {
	if err := s.ns.holder.Enter(cmd); err != nil {
		return err
	}
	return s.network.watch.StartAnswering(cmd, s.answerCall, s.view.Calls()...)
}

// answerCall lets the kernel make each call that cannot leave the namespace, and routes the others.
func (s *Space) answerCall(call *netwatch.Call) {
	trace := s.trace.Load()
	writes := func(path string) {
		trace.noteWrite(call.PID, path)
		s.noteWrite(call.PID, path)
	}
	if s.view.Answer(call, s.network.spawn, writes) {
		return
	}
	fd, err := call.Socket()
	switch {
	case err != nil && (call.Listens() || err == unix.EBADF):
		call.Continue()
		return
	case err != nil:
		call.Return(unix.ECONNREFUSED)
		return
	}
	c := &caller{call: call, ns: s.ns, ctx: s.network.ctx, fd: fd}
	if call.Listens() {
		trace.noteServing(trace.actor(call.PID))
		s.noteListen(c)
		c.proceed()
		return
	}
	to, path, err := call.Address()
	kind, _ := unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_TYPE) // the kernel refuses what is no socket
	_, unconnected := unix.Getpeername(fd)                           // clients ask for the result by a second call
	route, isNew := c.proceed, kind == unix.SOCK_STREAM && unconnected != nil
	switch c.to = s.ns.meant(to); {
	case err != nil:
		route = c.refuse
	case path != "" && (isNew || kind != unix.SOCK_STREAM):
		route = func() { s.routeUnix(c, path, isNew) }
	case to.IsValid() && isNew:
		route = func() { s.routeTCP(c, c.to) }
	}
	if !s.network.spawn(route) {
		c.refuse()
	}
}

func (s *Space) noteListen(c *caller) {
	bound, _ := unix.Getsockname(c.fd) // the kernel refuses what is no socket
	switch at := bound.(type) {
	case *unix.SockaddrUnix:
		s.network.noteSocket(s.view, c.call.Abs(at.Name))
	case *unix.SockaddrInet4:
		s.listenedBy.Store(at.Port, c.pid())
		s.noteListener(netip.AddrPortFrom(reachable(netip.AddrFrom4(at.Addr), false), uint16(at.Port)))
	case *unix.SockaddrInet6:
		s.listenedBy.Store(at.Port, c.pid())
		only, _ := unix.GetsockoptInt(c.fd, unix.IPPROTO_IPV6, unix.IPV6_V6ONLY)
		s.noteListener(netip.AddrPortFrom(reachable(netip.AddrFrom16(at.Addr).Unmap(), only != 0), uint16(at.Port)))
	}
}

// reachable is an address that leads to a listener which is bound to another, or to all.
func reachable(bound netip.Addr, onlyIPv6 bool) netip.Addr {
	switch {
	case !bound.IsUnspecified():
		return bound
	case onlyIPv6:
		return netip.IPv6Loopback()
	}
	return localhost
}

func (c *caller) pid() int { return c.call.PID }

// The descriptor is closed before each answer: while it is open, the process cannot close its socket.
func (c *caller) proceed() {
	_ = unix.Close(c.fd)
	c.call.Continue()
}

func (c *caller) end(errno unix.Errno) {
	_ = unix.Close(c.fd)
	c.call.Return(errno)
}

func (c *caller) refuse() { c.end(unix.ECONNREFUSED) }

// acceptWithin bounds the wait for a connection that the kernel makes at once.
const acceptWithin = 10 * time.Second

// accept connects the socket to a listener of the namespace. The client still sees the IPv4 address that it has dialled.
func (c *caller) accept() (net.Conn, error) {
	c.ns.accepting.Lock()
	defer c.ns.accepting.Unlock()
	listener, to := c.ns.unix, unix.Sockaddr(&unix.SockaddrUnix{Name: answerSocket})
	if ip := c.to.Addr(); ip.IsValid() {
		if !ip.Unmap().Is4() {
			ip = netip.IPv6Loopback()
		}
		standIn, port, err := c.ns.standInFor(c.to.Port())
		if err != nil {
			c.refuse()
			return nil, err
		}
		listener = standIn
		_, to = sockaddr(netip.AddrPortFrom(ip, port))
	}
	err := unix.Connect(c.fd, to)
	errno, _ := errors.AsType[unix.Errno](err)
	if errno == unix.EINTR { // a signal of this program; the kernel goes on
		errno = 0
	}
	defer c.end(errno)
	if errno != 0 && errno != unix.EINPROGRESS {
		return nil, os.NewSyscallError("connect", err)
	}
	err = listener.(interface{ SetDeadline(time.Time) error }).SetDeadline(time.Now().Add(acceptWithin))
	for err == nil {
		var conn net.Conn
		if conn, err = listener.Accept(); err == nil {
			if c.isClientOf(conn) {
				return conn, nil
			}
			reset(conn) // it has come another way, such as io_uring
		}
	}
	return nil, err
}

func (c *caller) isClientOf(conn net.Conn) bool {
	client, _ := conn.RemoteAddr().(*net.TCPAddr)
	switch own, _ := unix.Getsockname(c.fd); own := own.(type) {
	case *unix.SockaddrInet4:
		return client != nil && client.Port == own.Port
	case *unix.SockaddrInet6:
		return client != nil && client.Port == own.Port
	}
	return true
}
