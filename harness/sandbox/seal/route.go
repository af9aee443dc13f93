package seal

import (
	"context"
	"net"
	"net/netip"
	"strings"

	"github.com/idemstorm/idemstorm/harness/sandbox/netwatch"
)

// routeTCP answers a connect call to an IP address.
func (s *Space) routeTCP(c *caller, to netip.AddrPort) {
	d := s.newDial(c)
	defer d.finish()
	d.Host, d.Port = s.network.names.hostAt(to.Addr()), int(to.Port())
	local := d.Host == Localhost
	switch {
	case local && d.Port == s.Port() && s.who != Recorded:
		s.noteVisit(d)
		d.proceed()
	case s.network.watch.Owns(d.Addr()):
		d.NoteStore()
		d.Forward(d.Addr())
	case local && s.who == Recorded:
		d.Within = func(ctx context.Context) (net.Conn, error) { return s.ns.dial(ctx, to) }
		s.network.answer(d)
	case local && s.network.shares(d):
		s.network.answer(d)
	case local && s.answerWithin(d):
	case local && s.awaitListener(d) && s.answerWithin(d):
	default:
		s.network.answer(d)
	}
}

func (n *Network) shares(d *Dial) bool { return n.Shared != nil && n.Shared(d.Addr()) }

// answerWithin lets the service answer a dial to localhost: the process's own space first, and then the others.
func (s *Space) answerWithin(d *Dial) (answered bool) {
	if _, listens := s.listenerAt(d.Port); listens {
		d.proceed()
		return true
	}
	for _, other := range s.network.openSpaces() {
		if _, listens := other.listenerAt(d.Port); !listens {
			continue
		}
		if other.who.Role == Companion { // the testbed follows the calls to it
			s.network.answer(d)
			return true
		}
		answered = true // if all are down, the dial is refused, and still is the service's own
		if s.who.Role == Server && other.who.Role == Server && d.Port == other.Port() {
			continue // a server that asks whether its own port is free must not find another replica
		}
		if conn, err := other.DialPort(d.Context(), d.Port); err == nil {
			other.noteVisit(d)
			d.Relay(d.Context(), conn)
			return true
		}
	}
	return answered
}

// routeUnix answers a connect call to a Unix socket. Files belong to no network, so the namespace does not stop it.
func (s *Space) routeUnix(c *caller, path string, isStream bool) {
	d := s.newDial(c)
	defer d.finish()
	d.Path = path
	switch {
	case resolvesNames(path): // the C library then asks the resolver of the space
	case strings.HasPrefix(path, "@"), netwatch.IsSystemSocket(path), s.network.watch.Owns(path):
		d.proceed()
	case s.network.hasSocket(s.view, path) && !s.network.shares(d):
		d.proceed()
	case isStream:
		s.network.answer(d)
	}
}

// resolvesNames is true for the system's sockets that would look up a host outside the seal.
func resolvesNames(path string) bool {
	for _, folder := range []string{"/run/nscd/", "/run/systemd/resolve/", "/run/dbus/", "/run/avahi-daemon/"} {
		if strings.HasPrefix(strings.TrimPrefix(path, "/var"), folder) {
			return true
		}
	}
	return false
}
