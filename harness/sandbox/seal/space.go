package seal

import (
	"context"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/sandbox/netwatch"
	"github.com/idemstorm/idemstorm/harness/sandbox/view"
)

// Space is the network of one process and its descendants. It outlives them, so a server can be started in it again.
type Space struct {
	network *Network
	who     Process
	ns      *namespace
	view    *view.View   // may be nil
	port    atomic.Int64 // see SetPort
	group   atomic.Int64 // the process group of the last start
	awaited sync.Map     // a *sync.Once, by port; see awaitListener
	closing sync.Once

	usesStore atomic.Bool // see Listener.UsesStore
	trace     atomic.Pointer[Trace]

	listenedBy sync.Map // the id of a process, by port

	mu        sync.Mutex
	listeners map[int]netip.Addr // by port: an address that has led to a listener of the service
	entrance  net.Listener       // see Publish
}

func newSpace(n *Network, who Process, ns *namespace, port int) *Space {
	s := &Space{network: n, who: who, ns: ns, listeners: map[int]netip.Addr{}}
	s.SetPort(port)
	return s
}

// Port is where the process gets its requests.
func (s *Space) Port() int { return int(s.port.Load()) }

// SetPort sends requests to another port.
func (s *Space) SetPort(port int) { s.port.Store(int64(port)) }

// Start is cmd.Start in the space, for a command that leads a process group. The process is a child of this program, as
// it is without a seal.
func (s *Space) Start(cmd *exec.Cmd) error { return s.StartEdited(cmd, func() *Trace { return nil }) }

// EndTrace ends that of the last start.
func (s *Space) EndTrace() { s.trace.Store(nil) }

// StartEdited is Start with a function that may change the command once it has all its variables. The result of that
// function notes what the processes do until the next start.
func (s *Space) StartEdited(cmd *exec.Cmd, edit func() *Trace) error {
	s.network.mu.Lock()
	cmd.Env = append(slices.DeleteFunc(cmd.Environ(), isInheritedProxy), s.network.env...)
	s.network.mu.Unlock()
	s.trace.Store(edit())
	if err := s.start(cmd); err != nil {
		return err
	}
	s.group.Store(int64(cmd.Process.Pid))
	return nil
}

// IsProxyVariable says whether a variable names a proxy for HTTP clients.
func IsProxyVariable(name string) bool {
	return slices.Contains([]string{"http_proxy", "https_proxy", "all_proxy"}, strings.ToLower(name))
}

// isInheritedProxy is true for a proxy of this machine. A client that uses it would hide which host it calls.
func isInheritedProxy(assignment string) bool {
	name, value, _ := strings.Cut(assignment, "=")
	return IsProxyVariable(name) && value == os.Getenv(name)
}

// noteListener notes that a process is about to listen. IPv4 is preferred, as it is without a seal.
func (s *Space) noteListener(at netip.AddrPort) {
	s.mu.Lock()
	if port := int(at.Port()); port != 0 && !s.listeners[port].Is4() {
		s.listeners[port] = at.Addr()
	}
	s.mu.Unlock()
	s.network.watch.Forget(netwatch.Canonical(netip.AddrPortFrom(localhost, at.Port())))
}

func (s *Space) listenerAt(port int) (at netip.Addr, found bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	at, found = s.listeners[port]
	return at, found
}

// DialPort connects to a port in the space, with a socket that was made there.
func (s *Space) DialPort(ctx context.Context, port int) (net.Conn, error) {
	at, found := s.listenerAt(port)
	if !found {
		at = localhost
	}
	to := netip.AddrPortFrom(at, uint16(port))
	conn, err := s.ns.dial(ctx, to)
	if err != nil {
		return nil, &net.OpError{Op: "dial", Net: "tcp", Addr: net.TCPAddrFromAddrPort(to), Err: err}
	}
	return conn, nil
}

// Ports are the TCP ports on which a process has listened in the space.
func (s *Space) Ports() []int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Sorted(maps.Keys(s.listeners))
}

// Accepts says whether a port of the space is open now.
func (s *Space) Accepts(ctx context.Context, port int) bool {
	conn, err := s.DialPort(ctx, port)
	return err == nil && conn.Close() == nil
}

// Publish makes an address of this machine lead to the port of the space. See DialContext for a cheaper way there.
func (s *Space) Publish(addr string) error {
	entrance, err := net.Listen("tcp", addr)
	if err != nil {
		return fmt.Errorf("open the way into the sealed network: %w", err)
	}
	s.mu.Lock()
	s.entrance = entrance
	s.mu.Unlock()
	published.Store(addr, s)
	s.network.spawn(func() {
		for conn, err := entrance.Accept(); err == nil; conn, err = entrance.Accept() {
			if !s.network.spawn(func() { s.relayInward(conn) }) {
				reset(conn)
			}
		}
	})
	return nil
}

func (s *Space) relayInward(conn net.Conn) {
	if inner, err := s.DialPort(s.network.ctx, s.Port()); err == nil {
		relay(s.network.ctx, conn, inner)
	} else {
		reset(conn)
	}
}

// Close ends the space. It kills the processes that are left in it.
func (s *Space) Close() {
	s.closing.Do(func() {
		s.network.mu.Lock()
		s.network.spaces = slices.DeleteFunc(s.network.spaces, func(other *Space) bool { return other == s })
		s.network.mu.Unlock()
		s.mu.Lock()
		if s.entrance != nil {
			published.CompareAndDelete(s.entrance.Addr().String(), s)
			_ = s.entrance.Close() // nothing was written
		}
		s.mu.Unlock()
		s.ns.close()
	})
}
