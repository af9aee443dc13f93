package seal

import (
	"context"
	"net"
)

// Listener is a port on which a process of the service has listened. The process may be down now.
type Listener struct {
	Of    Process
	Port  int
	Given bool // the process was told to use this port

	space *Space
}

// Listeners are those of all spaces, in the order in which the spaces were opened.
func (n *Network) Listeners() (all []Listener) {
	if n == nil {
		return nil
	}
	for _, s := range n.openSpaces() {
		for _, port := range s.Ports() {
			all = append(all, Listener{Of: s.who, Port: port, Given: port == s.Port(), space: s})
		}
	}
	return all
}

// Dial connects to the port.
func (l Listener) Dial(ctx context.Context) (net.Conn, error) { return l.space.DialPort(ctx, l.Port) }

// UsesStore says whether the process has ever connected to a store of the test, or to another address that the test
// has given it.
func (l Listener) UsesStore() bool { return l.space.usesStore.Load() }
