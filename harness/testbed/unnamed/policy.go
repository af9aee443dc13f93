package unnamed

import (
	"github.com/idemstorm/idemstorm/harness/sandbox/netwatch"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/target/peer"
)

// decide is the rule for a service on the machine's own network. The sealed network applies it in parts, between which the
// testbed may answer: PassAllowed, PassRegistry, Download and Refuse.
func (g *Guard) decide(p netwatch.Peer) netwatch.Decision {
	id := g.identify(p)
	if g.recording.Load() && g.mayBeUsersServer(id) {
		return netwatch.Refuse
	}
	if !g.forbids(id) && (id.Allowed || !g.closed || g.mayDownloadUnread(id)) {
		return netwatch.Pass
	}
	return g.refuse(p)
}

func (g *Guard) refuse(p netwatch.Peer) netwatch.Decision {
	if g.forbids(g.identify(p)) {
		return netwatch.Stop
	}
	return netwatch.Refuse
}

func (g *Guard) forbids(id peer.Identity) bool { return g.stops && id.Kind != "" && !id.Allowed }

// PassAllowed takes a dial to an address that allow names, and passes it on from outside.
func (g *Guard) PassAllowed(d *seal.Dial) (taken bool) {
	if !g.Allows(d.Addr()) {
		return false
	}
	defer g.watch.Note(d.Addr(), func(netwatch.Peer) netwatch.Decision { return netwatch.Pass })()
	if pass, err := dialOut(d.Context(), d); err == nil { // otherwise it is refused, as without a seal
		pass()
	}
	return true
}

// Allows says whether allow names an address.
func (g *Guard) Allows(addr string) bool { return g.identify(netwatch.Peer{Addr: addr}).Allowed }

// IsStore says whether a store is known to be at an address.
func (g *Guard) IsStore(addr string) bool { return g.identify(netwatch.Peer{Addr: addr}).Kind != "" }

// RefuseStore notes a dial to a kind of store that the testbed cannot answer. lack says why, and what to do.
func (g *Guard) RefuseStore(d *seal.Dial, kind, lack string) {
	if g == nil {
		return
	}
	id := g.identify(netwatch.Peer{Addr: d.Addr()})
	id.Kind, id.Lack = kind, lack
	g.lacking.Store(d.Addr(), id)
	g.Refuse(d)
}

// Refuse notes a dial that nobody has taken.
func (g *Guard) Refuse(d *seal.Dial) {
	if g != nil {
		g.watch.Note(d.Addr(), g.refuse)
	}
}
