// Package unnamed decides on the connections of a service that the testbed does not answer, and names them. It keeps
// every service from the user's own stores. If the target file asks for a seal, it lets only two things pass: what allow
// lists, and downloads until the service is ready.
package unnamed

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/sandbox/netwatch"
	"github.com/idemstorm/idemstorm/harness/sandbox/view"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/peer"
)

// Connection is an address that the service has connected to, and that is no part of the testbed.
type Connection struct {
	peer.Identity
	Use netwatch.Peer
}

// Guard belongs to one testbed. A nil guard sees nothing.
type Guard struct {
	View *view.View // of the files; may be nil, and must be set before a process starts
	Copy *view.Copy // takes its place where there are no namespaces; may be nil

	watch      *netwatch.Watch
	target     target.Target
	stops      bool
	closed     bool            // the target file asks for a seal
	sealed     bool            // and it gets one
	starting   context.Context // ends when downloads are over
	started    context.CancelFunc
	passing    sync.RWMutex           // each download holds it for reading
	withheld   atomic.Pointer[string] // the last address at which a call of the start was no download
	registries func() []string        // their addresses
	directory  func() peer.Directory
	firstDown  func() time.Time // when Check first waited for a store
	known      sync.Map         // identities, by address and program
	also       func() string    // see Also
	lacking    sync.Map         // those of RefuseStore, by address
	redirected sync.Map         // the peer.Variables of NoteRedirected
	recording  atomic.Bool      // see BeginRecording
	endJudging func()           // see judgeServers
}

// New returns a guard for the processes that its watch starts. The caller must Close it.
func New(t target.Target) *Guard {
	g := &Guard{target: t, closed: isClosed(t), sealed: whyUnsealed(t) == "", firstDown: sync.OnceValue(time.Now)}
	g.stops = g.closed || len(t.Evidence.Sources()) == 0
	if g.starting, g.started = context.WithCancel(context.Background()); !t.MayDownload() {
		g.started()
	}
	resolve := netwatch.Resolve
	if g.sealed {
		resolve = netwatch.Spell
	}
	g.directory = sync.OnceValue(func() peer.Directory {
		return peer.Directory{Variables: t.AddressVariables(), Allow: t.Allow, Resolve: resolve}
	})
	g.registries = sync.OnceValue(g.resolveRegistries)
	g.watch = netwatch.New(g.decide)
	g.endJudging = g.judgeServers()
	return g
}

// Close ends the guard and its watch. Call it when the processes have ended.
func (g *Guard) Close() {
	if g != nil {
		g.endJudging()
		g.watch.Close()
	}
}

// Sealed says whether the processes are to run in the sealed network.
func (g *Guard) Sealed() bool { return g != nil && g.sealed }

// LacksSeal says whether the target file asks for a seal that this system cannot give.
func (g *Guard) LacksSeal() bool { return g != nil && g.closed && !g.sealed }

// EndDownloads closes the network for good: the service is ready, or the testbed closes. It returns when all
// downloads are cut.
func (g *Guard) EndDownloads() {
	if g != nil {
		g.started()
		g.passing.Lock()
		defer g.passing.Unlock()
	}
}

// Watch starts the processes.
func (g *Guard) Watch() *netwatch.Watch {
	if g == nil {
		return nil
	}
	return g.watch
}

// Stops says whether an unnamed connection may end a test. With evidence and sealed: false it does not, because that
// evidence may be in a store of the user.
func (g *Guard) Stops() bool { return g != nil && g.stops }

func (g *Guard) identify(p netwatch.Peer) peer.Identity {
	if id, found := g.lacking.Load(p.Addr); found {
		return id.(peer.Identity)
	}
	key := [2]string{p.Addr, p.Program}
	id, found := g.known.Load(key)
	if !found {
		named := g.lookUp(p)
		id, _ = g.known.LoadOrStore(key, named)
	}
	return id.(peer.Identity)
}

// All looks at the connections, and lists all so far, also the allowed ones.
func (g *Guard) All() (list []Connection) {
	for _, p := range g.Watch().Peers() {
		id := g.identify(p)
		// Libraries try the sockets of agents that few machines have.
		if tried := p.Down && !strings.Contains(p.Addr, ":") && id.Kind == "" && id.Variable.Name == ""; !tried {
			list = append(list, Connection{id, p})
		}
	}
	return list
}

// Unnamed is All without what the file allows.
func (g *Guard) Unnamed() []Connection {
	return slices.DeleteFunc(g.All(), func(c Connection) bool { return c.Allowed })
}

// Check fails if the service or one of its commands has connected to a store that is not the test's. The error wraps
// target.ErrMisfit.
func (g *Guard) Check() error {
	if g != nil && g.also != nil {
		if why := g.also(); why != "" {
			return g.Misfit(why)
		}
	}
	for {
		var found []string
		down := true
		for _, c := range g.All() {
			if g.forbids(c.Identity) {
				found, down = append(found, c.Trespass()), down && c.Use.Down
			}
		}
		if len(found) == 0 {
			return nil
		}
		if !down || time.Since(g.firstDown()) > comesUpWithin {
			return g.Misfit(strings.Join(found, ". "))
		}
		time.Sleep(lookEvery)
	}
}

// Also adds to Check a store that no connection shows. trespass returns "" while the service has left it alone. It must
// be set before a process starts.
func (g *Guard) Also(trespass func() string) { g.also = trespass }

// A store that is down may be one that the service starts itself, beside its server.
const (
	comesUpWithin = 3 * time.Second
	lookEvery     = 50 * time.Millisecond
)

// Misfit is an error that ends a test because of a connection.
func (g *Guard) Misfit(why string) error {
	return fmt.Errorf("%w: %s: %s", target.ErrMisfit, g.target.File(), why)
}

// Origin is that of the identity, and says if the connection was refused.
func (c Connection) Origin() string {
	if !c.Use.Refused {
		return c.Identity.Origin()
	}
	return strings.TrimSuffix("refused; "+c.Identity.Origin(), "; ")
}

// Trespass describes a connection to a store, and says what to write.
func (c Connection) Trespass() string {
	if c.Use.Refused {
		return fmt.Sprintf("Idemstorm refused a connection to %s, which is not the test's store. %s", c.Identity, c.Remedy())
	}
	return fmt.Sprintf("The service connected to %s, which is not the test's store. %s", c.Identity, c.Remedy())
}
