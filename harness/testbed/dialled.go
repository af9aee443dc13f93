package testbed

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/dialled"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/habit"
	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// guests is what a testbed knows about the addresses that a service brings.
type guests struct {
	directory   *dialled.Directory
	redirection *redirection // nil in the sealed network
	kinds       sync.Map     // dialled.Kind, by address

	mu         sync.Mutex // guards the following
	receptions map[*store.Named]store.Reception
	first      map[string]string // by kind: the server for which the first store of that kind answers
}

// speaksWithin is how long a client may be silent before it is taken to wait for the server.
const speaksWithin = time.Second

// answerStore takes a dial to a store.
func (b *Testbed) answerStore(d *seal.Dial) (taken bool) {
	ctx := d.Context()
	key, entry, listed := b.served().StoreAt(d.Addr())
	kind := dialled.Kind{Driver: entry.Kind}
	if !listed {
		if kind = b.identify(d); kind.Title == "" {
			return false
		}
		if kind.Driver == "" {
			const lack = `Idemstorm has none; write stores: {%q: {command: [...]}} with the command that starts one (idemstorm help stores)`
			b.guard.RefuseStore(d, kind.Title, fmt.Sprintf(lack, target.StoreAddress(d.Addr())))
			return true
		}
	}
	if isForAnotherService(d, kind.Driver) {
		return false
	}
	if slices.ContainsFunc(drivers.All, func(driver store.Driver) bool { return driver.Name == kind.Driver && driver.Service }) {
		b.takeCaller(d, kind.Driver)
	} else {
		to, err := b.storeFor(ctx, d.Addr(), key, kind.Driver)
		if err == nil {
			err = b.takeGuest(ctx, d, to)
		}
		if err != nil {
			if ctx.Err() == nil {
				b.guard.RefuseStore(d, cmp.Or(kind.Title, kind.Driver, "a store"), "The test has none: "+err.Error())
			}
			return true
		}
		if named, found := b.served().Stores[to.Name]; found && named.Kind == "" { // the file says how to start it
			return true
		}
	}
	if !listed && !b.served().Starts(kind.Driver) {
		t, found := b.served(), target.Found{Addr: d.Addr(), Title: kind.Title, Store: target.Store{Kind: kind.Driver}}
		habit.Of(t).InPlace.Note(target.StoreAddress(d.Addr()), b.Sealed() && target.ChangesOnlyPlan(t, found))
		t.NoteFound(found)
	}
	return true
}

// hasStoreFor says whether the testbed answers at an address, whatever its client will send.
func (b *Testbed) hasStoreFor(addr string) bool {
	_, _, listed := b.served().StoreAt(addr)
	return (listed || b.guests.directory.HasDriver(addr)) && !b.guard.Allows(addr)
}

// storeFor is the store that answers at an address. A pooler, a read replica and a direct URL are one database, so
// most kinds have one store for all their addresses. The result names that as an assumption.
func (b *Testbed) storeFor(ctx context.Context, addr, key, kind string) (to *store.Named, err error) {
	g := &b.guests
	server := g.directory.Server(addr)
	g.mu.Lock()
	defer g.mu.Unlock()
	at := slices.IndexFunc(drivers.All, func(d store.Driver) bool { return d.Name == kind && d.EachAddress })
	ownServer, owner := at >= 0, server
	switch primary := cmp.Or(b.primaryOf(addr), b.primaryOf(server)); {
	case target.IsStoreAddress(primary):
		owner = g.directory.Server(primary)
	case primary != "": // the name of a store without an address
		ownServer, key = false, primary
	}
	if ownServer {
		g.first[kind] = cmp.Or(g.first[kind], g.directory.ServerIn(b.variableOf(kind)), owner)
	}
	if ownServer && owner != g.first[kind] {
		to, err = b.Attach(ctx, owner, drivers.All[at])
	} else {
		to, err = b.storeAt(ctx, key, kind)
	}
	if err == nil {
		b.attached.NoteServer(to, server)
	}
	return to, err
}

// primaryOf is the server of which the target file says that an address is its replica; "" for none.
func (b *Testbed) primaryOf(addr string) string {
	_, entry, _ := b.served().StoreAt(addr)
	return entry.ReplicaOf
}

// storeAt is the store with a key in the target file, or else the first of a kind. It starts one if there is none.
func (b *Testbed) storeAt(ctx context.Context, key, kind string) (*store.Named, error) {
	if to := b.attached.Find(key); to != nil {
		return to, nil
	}
	for _, to := range b.attached.All() {
		if to.Driver.Name == kind {
			return to, nil
		}
	}
	for _, driver := range drivers.All {
		if driver.Name == kind {
			return b.StoreOf(ctx, driver)
		}
	}
	return nil, fmt.Errorf("stores.%s is not started yet", key)
}

func (b *Testbed) identify(d *seal.Dial) dialled.Kind {
	if known, found := b.guests.kinds.Load(d.Addr()); found {
		return known.(dialled.Kind)
	}
	silent := false
	kind := b.guests.directory.Identify(d.Addr(), func(n int) []byte {
		first := d.Peek(n, speaksWithin)
		silent = len(first) == 0
		return first
	})
	if d.HasLeft() {
		return b.guests.directory.Identify(d.Addr(), nil)
	}
	if !silent { // it may only have been slow
		b.guests.kinds.Store(d.Addr(), kind)
	}
	return kind
}

// takeCaller refuses a service that the target file lacks: its calls are counted only if the testbed starts with it.
func (b *Testbed) takeCaller(d *seal.Dial, kind string) {
	path, found := b.pathToService(d, func(n *store.Named) bool { return n.Driver.Name == kind }).(store.Taker)
	if !found {
		b.guard.Refuse(d)
	} else if conn, err := d.Accept(); err == nil {
		port := d.Port
		if via, err := netip.ParseAddrPort(d.Via); err == nil {
			port = int(via.Port())
		}
		path.Take(conn, d.Host, port)
	}
}

// takeGuest gives a dial to the path of its process.
func (b *Testbed) takeGuest(ctx context.Context, d *seal.Dial, to *store.Named) error {
	process := b.processOf(d)
	if !to.Driver.SQL && b.goesDirect(to, process) {
		process = 0 // no fault strikes that path
	}
	route, err := b.Connect(ctx, to, process)
	if err != nil {
		return err
	}
	if route.Link() == nil {
		return fmt.Errorf("%s has no address", to.Driver.Title)
	}
	reception, err := b.receptionOf(ctx, to, d.Addr())
	if err != nil {
		return err
	}
	guest := wire.Guest{Addr: cmp.Or(d.Via, d.Addr()), URL: route.URL()}
	if reception.Names != nil {
		guest.Names = reception.Names(route.Process)
	}
	if to.Driver.SQL {
		guest.Names = b.witnessLogin(guest.Names, to.Driver, d)
	}
	secure := reception.Wrap != nil && wire.IsTLS(d.Peek(1, speaksWithin)) // otherwise the proxy ends TLS by itself
	conn, err := d.Accept()
	if err != nil {
		return nil // the client has left
	}
	if secure {
		conn = route.Certificate.Decrypt(conn, guest.Host())
	}
	if reception.Wrap != nil {
		conn = reception.Wrap(conn, cmp.Or(d.Via, hostAndPort(d, to.Driver)), d.From == seal.Recorded)
	}
	d.NoteStore()
	b.noteDialOfCommand(d, to.Driver)
	route.Link().Take(conn, guest)
	return nil
}

func hostAndPort(d *seal.Dial, driver store.Driver) string {
	if d.Path != "" {
		return net.JoinHostPort(seal.Localhost, fmt.Sprint(driver.Ports[0]))
	}
	return d.Addr()
}

// receptionOf prepares a store for the users and databases of the service, when the first guest dials an address.
func (b *Testbed) receptionOf(ctx context.Context, to *store.Named, addr string) (store.Reception, error) {
	g, t, driver := &b.guests, b.served(), to.Driver
	g.mu.Lock()
	defer g.mu.Unlock()
	host, isHost := to.Store.(store.Host)
	if known, found := g.receptions[to]; found || !isHost {
		return known, nil
	}
	if key, _, listed := t.StoreAt(addr); listed {
		addr = key
	}
	source := userdata.LoginsOf(t).Source()
	reception, err := host.Expect(ctx, store.Guests{
		Logins: g.directory.Logins(driver.Title), Database: t.DatabaseName(driver.Name), Variable: t.Start.DatabaseEnv,
		Copied: source.Database, Source: source.Login().Database,
		Server: b.serverShare(), OneDatabase: t.Record != "", Superuser: t.Start.Superuser != nil && *t.Start.Superuser,
		Lacks: func(database string) error {
			found := target.Found{Addr: addr, Title: driver.Title, Store: target.Store{Kind: driver.Name, Database: database}}
			t.NoteFound(found)
			return fmt.Errorf("write stores: %s", found.Entry())
		},
	})
	if err == nil {
		g.receptions[to] = reception
	}
	return reception, err
}

func (b *Testbed) serverShare() store.Share {
	switch {
	case b.database().Cluster == nil || b.Bouncer != nil: // which knows one database and one user
		return store.Given
	case b.ownsServers():
		return store.Exclusive
	}
	return store.Shared
}
