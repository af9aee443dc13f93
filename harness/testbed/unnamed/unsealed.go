package unnamed

import (
	"cmp"
	"os"
	"runtime"
	"slices"

	"github.com/idemstorm/idemstorm/harness/sandbox/netwatch"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/dialled"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/peer"
)

// Redirector chooses the variables of a service that has no seal on this system.
func Redirector(t target.Target, drivers []store.Driver) *dialled.Redirector {
	r := dialled.NewRedirector(t, drivers)
	r.CanRefuse, r.Contained = netwatch.CanRefuse(), len(t.Start.Command) > 0 && isOutsider(t.Start.Command)
	return r
}

// Reach says how a service without a target file will get to the test's stores on this system.
func Reach(s target.Stated) dialled.Reach {
	switch {
	case len(s.Command) > 0 && isOutsider(s.Command):
		return dialled.Contained
	case s.Unsealed, seal.Available() != nil:
		return dialled.ByVariables
	}
	return dialled.BySeal
}

// WhyUnguarded says why nothing can refuse a connection of the commands in a target file; "" if something can.
func WhyUnguarded(t target.Target) string {
	switch {
	case t.Running(), t.PathArgument() == "":
		return ""
	case outsider(t) != "":
		return outsider(t) + " starts its programs outside the test"
	case netwatch.CanRefuse():
		return ""
	case runtime.GOOS != "linux":
		return "this system is not Linux"
	case os.Getenv("IDEMSTORM_NO_SECCOMP") != "":
		return "IDEMSTORM_NO_SECCOMP is set"
	}
	return "this system gives no seccomp filter"
}

// NoteRedirected notes a variable that the test has replaced. Its old address counts as a store.
func (g *Guard) NoteRedirected(v peer.Variable) {
	if v.Set = true; g != nil {
		g.redirected.Store(v, true)
	}
}

// lookUp identifies a peer. Without a seal, the service may reach an address under stores itself.
func (g *Guard) lookUp(p netwatch.Peer) peer.Identity {
	d, replaced := g.directory(), map[[2]string]bool{}
	var set []peer.Variable
	for key := range g.redirected.Range {
		v := key.(peer.Variable)
		set, replaced[[2]string{v.Name, v.Addr}] = append(set, v), true
	}
	slices.SortFunc(set, func(a, b peer.Variable) int { return cmp.Compare(a.Name, b.Name) })
	d.Variables = append(set, slices.DeleteFunc(slices.Clone(d.Variables), func(v peer.Variable) bool {
		return replaced[[2]string{v.Name, target.StoreAddress(v.Addr)}]
	})...)
	id := d.Identify(p.Addr, p.Program)
	for _, addr := range []string{p.Addr, id.Variable.Addr} {
		if _, entry, listed := g.target.StoreAt(addr); listed && !g.sealed {
			id.Kind = cmp.Or(id.Kind, peer.KindOfImage(entry.Kind), "a store")
		}
	}
	return id
}
