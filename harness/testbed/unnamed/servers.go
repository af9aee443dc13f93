package unnamed

import (
	"sync"

	"github.com/idemstorm/idemstorm/harness/sandbox/confine"
	"github.com/idemstorm/idemstorm/harness/sandbox/netwatch"
	"github.com/idemstorm/idemstorm/harness/target/peer"
)

const dialledByServer = "The test's own server, or its client, dialled it: look for a foreign table, dblink, replication " +
	"or a shell command in the schema, and leave that out"

// judgeServers lets the test's own servers reach the addresses of the testbed, and those that allow names. Another
// connection of theirs counts as a refused one of the service.
func (g *Guard) judgeServers() (end func()) {
	unsealed := sync.OnceValue(func() peer.Directory {
		d := g.directory()
		d.Resolve = netwatch.Resolve // servers look names up on the machine's own network
		return d
	})
	return confine.Add(confine.Judge{
		Passes: func(addr string) bool { return g.watch.Owns(addr) || unsealed().Identify(addr, "").Allowed },
		Refused: func(addr string) {
			g.watch.Note(addr, func(p netwatch.Peer) netwatch.Decision {
				id := g.identify(p)
				id.Lack = dialledByServer
				g.lacking.Store(addr, id)
				return g.refuse(p)
			})
		},
	})
}
