package netwatch

import (
	"maps"
	"net/netip"
	"slices"
	"syscall"
	"time"
)

// tcpSocket is a socket that a process of the service holds.
type tcpSocket struct {
	inode         uint64 // or another number that tells it from the others
	local, remote netip.AddrPort
	listens       bool
}

const (
	// eagerPolls follow the start and the first requests. Later polls take at most one part in pollShare of the time.
	eagerPolls = 12
	pollShare  = 20
)

// poll finds the open TCP connections, if the filter does not report them.
func (w *Watch) poll() {
	w.mu.Lock()
	due := w.blind != "" && (w.polls < eagerPolls || time.Now().After(w.nextPoll))
	if due {
		w.groups = slices.DeleteFunc(w.groups, func(group int) bool { return syscall.Kill(-group, 0) == syscall.ESRCH })
	}
	groups := slices.Clone(w.groups)
	w.mu.Unlock()
	if !due || len(groups) == 0 {
		return
	}
	began := time.Now()
	found := outgoing(socketsOf(groups))
	for _, addr := range found {
		w.meet(addr)
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	w.polls, w.nextPoll = w.polls+1, time.Now().Add(pollShare*time.Since(began))
	for _, p := range w.peers {
		maps.DeleteFunc(p.sockets, func(inode uint64, s *socket) bool { return s.link == "" && found[inode] == "" })
	}
	for inode, addr := range found {
		if p := w.peers[addr]; p != nil && p.sockets[inode] == nil {
			p.sockets[inode], p.Down = &socket{}, false
		}
	}
}

// outgoing are the addresses of the connections that neither end nor begin at one of the listeners, by their inodes.
func outgoing(sockets []tcpSocket) map[uint64]string {
	listeners := slices.DeleteFunc(slices.Clone(sockets), func(s tcpSocket) bool { return !s.listens })
	isOwn := func(end netip.AddrPort) bool {
		addr := Canonical(end)
		return IsLocal(addr) && slices.ContainsFunc(listeners, func(l tcpSocket) bool { return accepts(l.local, addr) })
	}
	ends := map[[2]netip.AddrPort]bool{} // a process may connect to itself, and close the listener, as pika does
	for _, s := range sockets {
		ends[[2]netip.AddrPort{s.local, s.remote}] = true
	}
	found := map[uint64]string{}
	for _, s := range sockets {
		inside := isOwn(s.local) || isOwn(s.remote) || ends[[2]netip.AddrPort{s.remote, s.local}]
		if !s.listens && s.remote.Port() != 0 && !inside {
			found[s.inode] = Canonical(s.remote)
		}
	}
	return found
}
