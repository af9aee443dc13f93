package testbed

import (
	"maps"
	"slices"
	"sync"

	"github.com/idemstorm/idemstorm/harness/sandbox/launch"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/dialled"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/peer"
	"github.com/idemstorm/idemstorm/harness/testbed/unnamed"
)

// redirection implements launch.Redirector. The variables for an SQL database get that of the test. Each other address
// gets a port, at which the testbed answers as it does in the sealed network.
type redirection struct {
	bed       *Testbed
	rules     *dialled.Redirector
	forwarder *seal.Forwarder
	forwarded sync.Map // dialled.Redirect, by seal.Dial.Via

	// These are set before a recorded command starts.
	suite    *dialled.Suite
	toServer map[string]string
}

// openRedirection redirects the commands of a user's service that run on the network of this machine.
func (b *Testbed) openRedirection() {
	command, isUnsealed := b.addresses.Launcher.(launch.Command)
	if !isUnsealed || b.served().PathArgument() == "" {
		return
	}
	r, g := &redirection{bed: b, rules: unnamed.Redirector(b.served(), drivers.All)}, &b.guests
	r.forwarder = seal.NewForwarder(r.answer)
	g.redirection, g.directory = r, r.rules.Directory
	g.receptions, g.first = map[*store.Named]store.Reception{}, map[string]string{}
	command.Redirector = r
	b.addresses.Launcher = command
}

func (r *redirection) close() {
	if r != nil {
		r.forwarder.Close()
	}
}

// Redirect implements launch.Redirector.
func (r *redirection) Redirect(who seal.Process, v launch.Variables) (map[string]string, error) {
	b, env := r.bed, map[string]string{}
	redirects := r.rules.Redirects
	if who == seal.Recorded {
		redirects = r.suite.Redirects
		maps.Copy(env, r.toServer)
	}
	for _, one := range redirects(v.Written, v.Set) {
		b.guard.NoteRedirected(one.Variable)
		if v.Fill(peer.OwnParts(one.Kind)["name"]) != "" {
			maps.Copy(env, one.ToOwnDatabase())
			if to := b.attached.Find(one.Store.Driver); to != nil && !one.Other {
				b.attached.NoteServer(to, r.rules.Server(one.Addr))
			}
			continue
		}
		via, err := r.forwarder.Listen(who, one.Addr)
		if err != nil {
			return nil, err
		}
		r.forwarded.Store(via, one)
		b.guard.Watch().Own(via)
		maps.Copy(env, one.To(via))
	}
	return env, nil
}

// answer lets no client into an SQL server: any user of the machine can connect to the port, and a guest needs no
// password. With the address under stores, the service gets the log-in of that server.
func (r *redirection) answer(d *seal.Dial) {
	stored, found := r.forwarded.Load(d.Via)
	if !found { // no process has got this port yet
		return
	}
	b, one := r.bed, stored.(dialled.Redirect)
	kind := one.Store
	if !one.IsKnown() {
		if kind = r.rules.OfDatabaseClient(func(n int) []byte { return d.Peek(n, speaksWithin) }); d.HasLeft() {
			return
		}
	}
	at := slices.IndexFunc(drivers.All, func(driver store.Driver) bool { return driver.Name == kind.Driver })
	if at >= 0 && (drivers.All[at].SQL || !one.IsKnown()) {
		lack := target.Found{Addr: dialled.WithPort(one.Addr, kind.Title), Title: kind.Title, Store: target.Store{Kind: kind.Driver}}
		if drivers.All[at].NamesDatabase {
			lack.Store.Database = one.Database
		}
		b.served().NoteFound(lack)
		b.guard.RefuseStore(d, kind.Title, "Write stores: "+lack.Entry()+", or let idemstorm test do it")
		return
	}
	if b.guests.kinds.Store(d.Addr(), kind); !b.answerStore(d) {
		b.guard.Refuse(d)
	}
}

// unwatched starts commands on the network of this machine, without a watch.
func (b *Testbed) unwatched() launch.Command {
	c, _ := b.addresses.Launcher.(launch.Command) // a service that runs already has another launcher
	c.Watch = nil
	return c
}
