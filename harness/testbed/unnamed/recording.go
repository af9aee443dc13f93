package unnamed

import (
	"cmp"
	"fmt"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/loopback"
	"github.com/idemstorm/idemstorm/harness/sandbox/netwatch"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/dialled"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/peer"
)

// This file keeps a recorded command without a seal from the developer's running server.

// Suite chooses the variables of that command.
func Suite(t target.Target, drivers []store.Driver) *dialled.Suite {
	r := Redirector(t, drivers)
	r.Contained = whyRecordsOutside(t) != ""
	return r.Suite()
}

func whyRecordsOutside(t target.Target) string {
	if words := strings.Fields(t.Record); len(words) > 0 && isOutsider(words) {
		return filepath.Base(words[0]) + " starts its programs outside the test"
	}
	return ""
}

// BeginRecording closes the ports of this machine that are not the test's. Where nothing can refuse a connection, it
// fails if a server runs at one of some ports, or in the folder of the service.
func (g *Guard) BeginRecording(ports []int) error {
	g.recording.Store(true)
	why := cmp.Or(WhyUnguarded(g.target), whyRecordsOutside(g.target))
	if why == "" {
		return nil
	}
	dir, err := filepath.Abs(g.target.WorkDir())
	if err != nil {
		return err
	}
	addrs := netwatch.ServersIn(dir)
	for _, port := range ports {
		addrs = append(addrs, loopback.Addr(port))
	}
	for _, addr := range addrs {
		p, listens := netwatch.Listening(addr)
		if !listens || g.watch.Owns(addr) {
			continue
		}
		if id := g.identify(p); g.mayBeUsersServer(id) {
			return fmt.Errorf("record: the command was not run: a server listens at %s, and nothing can refuse a connection "+
				"to it, because %s. Stop that server%s", id, why, OrAllow("If the command may reach it", Connection{id, p}))
		}
	}
	return nil
}

// mayBeUsersServer is true for each port of this machine that has no other known use.
func (g *Guard) mayBeUsersServer(id peer.Identity) bool {
	if _, err := netip.ParseAddrPort(id.Addr); err != nil || !netwatch.IsLocal(id.Addr) {
		return false
	}
	return id.Kind == "" && !id.Allowed && !g.isMirror(id.Addr) && !g.isHeldBy(id.Addr, seal.IsProxyVariable)
}

// RefusedServers names the ports that were refused during a recording, and says what to do; "" for none.
func (g *Guard) RefusedServers() string {
	if g == nil || !g.recording.Load() {
		return ""
	}
	servers := slices.DeleteFunc(g.refused(), func(c Connection) bool { return !g.mayBeUsersServer(c.Identity) })
	if len(servers) == 0 {
		return ""
	}
	servers = servers[:min(len(servers), mostNamed)]
	return fmt.Sprintf("Idemstorm refused a connection to %s, which is not the test's service. Let the command call the port in %s%s",
		namesOf(servers), g.target.Start.PortEnv, OrAllow("If that is another server, which the test may change", servers...))
}
