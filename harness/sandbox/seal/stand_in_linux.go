package seal

import (
	"net"
	"net/netip"
	"slices"

	"golang.org/x/sys/unix"
)

// standIn is the listener to which the accepted dials of one port are led. The n-th has the port n, which no service
// wants. A client sees that port as its peer's, and may dial it, as PostgreSQL's clients do to cancel a statement.
type standIn struct {
	net.Listener
	dialled uint16
}

// mostStandIns stays below the port of FTP. Further dialled ports share the last listener.
const mostStandIns = 19

// standInFor returns the listener for a dialled port, and its own port. The caller holds accepting.
func (ns *namespace) standInFor(dialled uint16) (net.Listener, uint16, error) {
	i := slices.IndexFunc(ns.tcp, func(s standIn) bool { return s.dialled == dialled })
	if i < 0 {
		i = min(len(ns.tcp), mostStandIns-1)
	}
	if i == len(ns.tcp) {
		fd, err := ns.bound(unix.AF_INET6, unix.SOCK_STREAM, &unix.SockaddrInet6{Port: i + 1})
		if err != nil {
			fd, err = ns.bound(unix.AF_INET, unix.SOCK_STREAM, &unix.SockaddrInet4{Port: i + 1})
		}
		if err != nil {
			return nil, 0, err
		}
		listener, err := adopt(fd, net.FileListener)
		if err != nil {
			return nil, 0, err
		}
		ns.tcp = append(ns.tcp, standIn{listener, dialled})
	}
	return ns.tcp[i].Listener, uint16(i + 1), nil
}

// meant replaces the port of a stand-in by the one that it stands for.
func (ns *namespace) meant(to netip.AddrPort) netip.AddrPort {
	if to.Port() == 0 || to.Port() > mostStandIns {
		return to
	}
	ns.accepting.Lock()
	defer ns.accepting.Unlock()
	if i := int(to.Port()) - 1; i < len(ns.tcp) {
		return netip.AddrPortFrom(to.Addr(), ns.tcp[i].dialled)
	}
	return to
}

func (ns *namespace) closeStandIns() {
	ns.accepting.Lock()
	defer ns.accepting.Unlock()
	for _, s := range ns.tcp {
		_ = s.Close() // nothing was written that an error could lose
	}
}
