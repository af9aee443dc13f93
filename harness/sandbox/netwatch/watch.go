// Package netwatch sees where the processes of a service connect to, counts their use of each address, and can refuse a
// connection. It sends nothing to any peer.
//
// Package seal answers the same filter in its own way, and notes here what it has refused or passed on.
//
// On Linux a seccomp filter reports each connect call before the kernel makes it. So a connection is seen however short
// it is, and belongs to the service for certain. Without the filter, only the connections that are open at a look show.
package netwatch

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/netip"
	"os/exec"
	"slices"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/process"
)

// Peer is an address that the service has connected to, or has tried to.
type Peer struct {
	Addr      string // host and port, or the path of a Unix socket; only the sealed network knows names
	Program   string // that listens there, or the name of its user; "" if that is unknown
	Down      bool   // it is on this machine, and nothing has listened there
	Uses      int    // grows with each connect call, and with each look at which more bytes were sent
	Open      bool   // a connection was open at the last look
	Uncounted bool   // Uses misses what is sent on an open connection
	Refused   bool   // the watch has refused a connection
}

type peer struct {
	Peer
	first   time.Time
	sockets map[uint64]*socket // by inode
	relayed int                // open connections that the sealed network passes on
}

// socket is a connection that may still be open.
type socket struct {
	link string // its descriptor in /proc; "" if a poll has found it
	sent uint64
}

// listener is a socket that accepts connections.
type listener struct {
	inode uint64
	uid   uint32
}

// Decision is what becomes of a connection to a peer.
type Decision int

// The decisions.
const (
	Pass   Decision = iota
	Refuse          // the test goes on
	Stop            // refuse it, and end what waits for the service; see UntilRefused
)

// Watch watches the processes that it starts, and their descendants. A nil watch sees nothing.
type Watch struct {
	decide  func(Peer) Decision
	refused context.Context // ends when a refusal is final
	stop    context.CancelFunc
	traps   traps

	mu        sync.Mutex
	own       map[string]bool // addresses
	listeners map[uint64]bool // inodes of the sockets on which the service listens
	peers     map[string]*peer
	groups    []int  // process groups
	blind     string // why connect calls are not seen; "" if they are
	polls     int
	nextPoll  time.Time
}

// New returns a watch. decide is asked before each connection to a peer. The caller must Close the watch.
func New(decide func(Peer) Decision) *Watch {
	w := &Watch{decide: decide, own: map[string]bool{}, listeners: map[uint64]bool{}, peers: map[string]*peer{}}
	w.refused, w.stop = context.WithCancel(context.Background())
	return w
}

// Start is cmd.Start for a command that leads a process group.
// limit runs first on the thread that starts it; see process.StartLimited.
func (w *Watch) Start(cmd *exec.Cmd, limit func() error) error {
	if w == nil {
		return process.StartLimited(cmd, limit)
	}
	err := w.startTrapped(cmd, limit)
	if why := untrapped(""); errors.As(err, &why) {
		w.noteBlind(string(why))
		err = process.StartLimited(cmd, limit)
	}
	if err == nil {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.groups = append(w.groups, cmd.Process.Pid)
	}
	return err
}

// untrapped says why a command cannot be started with the filter.
type untrapped string

func (u untrapped) Error() string { return string(u) }

// offVariable turns the filter off, for commands that must gain privileges.
const offVariable = "IDEMSTORM_NO_SECCOMP"

// ErrTurnedOff says that the user has turned the filter off.
const ErrTurnedOff = untrapped(offVariable + " is set")

func (w *Watch) noteBlind(why string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.blind = cmp.Or(w.blind, why)
}

// Blind says why the watch may miss connections; "" if it sees all.
func (w *Watch) Blind() string {
	if w == nil {
		return ""
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.blind
}

// Own names addresses, as host:port, that belong to the test. They are no peers.
func (w *Watch) Own(addrs ...string) {
	if w == nil {
		return
	}
	for _, addr := range addrs {
		resolved := append(Resolve(addr), Spell(addr)...)
		w.mu.Lock()
		for _, addr := range resolved {
			w.own[addr] = true
			delete(w.peers, addr)
		}
		w.mu.Unlock()
	}
}

// Owns says whether Own has named an address.
func (w *Watch) Owns(addr string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.own[addr]
}

// Forget drops a peer: the service has begun to listen there itself.
func (w *Watch) Forget(addr string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.peers, addr)
}

// Expect says that the service listens at an address. If no watched process does, it runs in a container or a daemon.
func (w *Watch) Expect(addr string) {
	if w == nil || w.Blind() != "" {
		return
	}
	if l, found := findListener(addr); !found || !w.listensOn(l) {
		w.noteBlind("a container or a daemon runs the server")
	}
}

func (w *Watch) listensOn(l listener) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.listeners[l.inode]
}

// UntilRefused returns a context that ends when a connection was refused: the service may then wait for ever.
func (w *Watch) UntilRefused(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	if w == nil {
		return ctx, cancel
	}
	release := context.AfterFunc(w.refused, cancel)
	return ctx, func() { release(); cancel() }
}

const (
	// comesUpWithin is how long a service may wait for a server that it starts itself, before a refusal ends the wait.
	comesUpWithin = 15 * time.Second
	// mostSockets bounds the connections to one peer whose bytes are counted.
	mostSockets = 4096
)

// connecting notes a connect call, and reports whether it may go on.
func (w *Watch) connecting(addr string, inode uint64, link string) bool {
	p, isPeer := w.meet(addr)
	if !isPeer {
		return true
	}
	decision := w.decide(p)
	w.update(addr, func(p *peer) {
		if w.note(p, decision); decision == Pass && len(p.sockets) < mostSockets {
			p.sockets[inode] = &socket{link: link}
		}
	})
	return decision == Pass
}

// Note is for a connection that the sealed network has decided on. One that passes is open until closed is called.
func (w *Watch) Note(addr string, decide func(Peer) Decision) (closed func()) {
	found, _ := w.meet(addr)
	decision := decide(found)
	w.update(addr, func(p *peer) {
		if w.note(p, decision); decision == Pass {
			p.relayed++
		}
	})
	return func() { w.update(addr, func(p *peer) { p.relayed-- }) }
}

func (w *Watch) note(p *peer, decision Decision) {
	p.Uses++
	p.Refused = p.Refused || decision != Pass
	if decision == Stop && (!p.Down || time.Since(p.first) > comesUpWithin) {
		w.stop()
	}
}

func (w *Watch) update(addr string, change func(*peer)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if p := w.peers[addr]; p != nil {
		change(p)
	}
}

// meet finds out who listens at an address, unless that is known. It reports whether the address is a peer.
func (w *Watch) meet(addr string) (found Peer, isPeer bool) {
	w.mu.Lock()
	own, known := w.own[addr], w.peers[addr] != nil
	if known {
		found = w.peers[addr].Peer
	}
	w.mu.Unlock()
	if own || known && !found.Down {
		return found, !own
	}
	var l listener
	local, listens := IsLocal(addr), false
	if local {
		l, listens = findListener(addr)
	}
	program := ""
	if own = listens && w.listensOn(l); listens && !own {
		program = l.program()
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	if own || w.own[addr] {
		w.own[addr] = true
		delete(w.peers, addr)
		return found, false
	}
	p := w.peers[addr]
	if p == nil {
		p = &peer{Peer: Peer{Addr: addr}, first: time.Now(), sockets: map[uint64]*socket{}}
		w.peers[addr] = p
	}
	p.Program, p.Down = program, local && !listens
	return p.Peer, true
}

// Peers looks at the connections, and lists every peer so far by its address.
func (w *Watch) Peers() (list []Peer) {
	if w == nil {
		return nil
	}
	w.poll()
	w.mu.Lock()
	addrs := slices.Sorted(maps.Keys(w.peers))
	w.mu.Unlock()
	for _, addr := range addrs {
		w.meet(addr) // the service may listen there by now
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	sent := sync.OnceValues(bytesSent)
	for _, addr := range addrs {
		if p := w.peers[addr]; p != nil {
			p.count(sent)
			list = append(list, p.Peer)
		}
	}
	return list
}

// count counts a use if an open connection has sent more since the last look.
func (p *peer) count(sent func() (byInode map[uint64]uint64, err error)) {
	_, err := netip.ParseAddrPort(p.Addr)
	isTCP := err == nil
	p.Open = p.relayed > 0
	for inode, s := range p.sockets {
		var counts map[uint64]uint64
		if isTCP {
			counts, err = sent()
		}
		n, counted := counts[inode]
		switch {
		case counted && n > s.sent:
			p.Uses, s.sent, p.Open = p.Uses+1, n, true
		case counted:
			p.Open = true
		case s.link == "" && err != nil: // the next poll finds it again
			p.Open, p.Uncounted = true, true
		case !isOpen(s.link, inode):
			delete(p.sockets, inode)
		case err != nil: // the kernel counts no bytes of Unix sockets
			p.Open, p.Uncounted = true, true
		}
	}
}

// Close ends the watch. Call it when the processes have ended.
func (w *Watch) Close() {
	if w != nil {
		w.traps.close()
	}
}
