package testbed

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
)

// Attached is for the harness itself. It lists the stores of the testbed, and the paths to them.
func (b *Testbed) Attached() *store.Set { return &b.attached }

// Attach is for the harness itself. It starts a store, unless one of that name runs. Processes may run meanwhile.
func (b *Testbed) Attach(ctx context.Context, name string, d store.Driver) (*store.Named, error) {
	defer process.BeginOwnStart()()
	spec := b.specOf(name)
	spec.BinDir = b.servers[d.Name].BinDir
	return b.attached.Attach(ctx, b.withComposeSettings(d), spec)
}

func (b *Testbed) specOf(name string) store.Spec {
	return store.Spec{
		Name: name, Dir: b.options.Dir, URL: b.served().Stores[name].URL, Folder: b.addresses.DataDir, Unread: !b.follows(),
		Database: b.served().DatabaseName(name), Whole: b.ownsServers() || b.Sealed(),
	}
}

// ownsServers reports whether the service may use all databases of its SQL server.
func (b *Testbed) ownsServers() bool { return b.database().Exclusive && b.served().NeedsServer() }

// Connect is for the harness itself. It returns the path of a process to a store; see store.Store. Processes may run
// meanwhile.
func (b *Testbed) Connect(ctx context.Context, to *store.Named, process int) (*store.Route, error) {
	r, err := b.attached.Connect(ctx, to, process)
	if err == nil && r.Link() != nil {
		b.guard.Watch().Own(r.Link().Addr())
	}
	return r, err
}

// checkKinds fails if the target file names a kind of store that has no driver. The others begin to start.
func checkKinds(t target.Target) error {
	for _, name := range slices.Sorted(maps.Keys(t.Stores)) {
		if kind := t.Stores[name].Kind; kind != "" {
			d, err := drivers.Find(kind)
			if err != nil {
				return misfit{fmt.Errorf("%s: stores.%s: %w", t.File(), name, err)}
			}
			if d.Prepare != nil {
				d.Prepare()
			}
		}
	}
	return nil
}

// misfit is a mistake in the target file.
type misfit struct{ error }

func (misfit) Is(err error) bool { return err == target.ErrMisfit }
func (m misfit) Unwrap() error   { return m.error }

// attachKind starts a store that the target file names by its kind.
func (b *Testbed) attachKind(ctx context.Context, name string) error {
	d, err := drivers.Find(b.served().Stores[name].Kind)
	if err == nil {
		_, err = b.Attach(ctx, name, d)
	}
	if err != nil {
		return fmt.Errorf("%s: stores.%s: %w", b.served().File(), name, err)
	}
	return nil
}

// attachEmbedded starts to capture the stores that the service may keep in its own files.
func (b *Testbed) attachEmbedded(ctx context.Context) error {
	for _, d := range drivers.All {
		if d.InFiles && b.hasOwnFiles() {
			spec := store.Spec{Name: "{{data_dir}}", Dir: b.options.Dir, Folder: b.addresses.DataDir}
			if _, err := b.attached.Attach(ctx, d, spec); err != nil {
				return err
			}
		}
	}
	return nil
}

// connectAll opens the paths of a process to the stores that the target file names, and gives it their variables.
func (b *Testbed) connectAll(ctx context.Context, process int, a *target.Addresses) error {
	a.Stores = maps.Collect(maps.All(a.Stores))
	if process > 0 && b.served().Start.StoreEnv != "" {
		a.Store = a.Database
	}
	if err := b.connectLazily(ctx, process, a); err != nil {
		return err
	}
	for _, to := range b.attached.All() {
		named, listed := b.served().Stores[to.Name]
		if to.Driver.Service || !listed && fields[to.Name] == nil || b.goesDirect(to, process) {
			continue
		}
		r, err := b.Connect(ctx, to, process)
		if err != nil {
			return err
		}
		if !listed {
			fields[to.Name](a, r)
			continue
		}
		if more, ok := r.Path.(store.Configurer); ok {
			maps.Copy(a.Stores, more.Variables())
		}
		if a.Stores[to.Name] = r.URL(); named.URL != "" && r.Link() != nil {
			a.Stores[to.Name] = named.At(r.Link().Addr())
		}
	}
	return nil
}

// goesDirect reports whether a process reaches a store without a path.
func (b *Testbed) goesDirect(to *store.Named, process int) bool {
	named, listed := b.served().Stores[to.Name]
	part := partOf(to)
	switch _, isBroker := to.Store.(store.Broker); {
	case named.Kind != "" || isBroker: // it has no other address, or its paths show its changes
		return false
	case process == 0:
		return true
	case process < 0 && !listed: // a job that a queue has lost would count as a mistake of the service
		return part == fault.Store || !to.Driver.SQL && !b.options.Ordered
	}
	struck := func(s fault.Spec) bool { return s.Target() == part || s.Target() == fault.Both }
	return b.options.Direct && !(to.Driver.SQL && slices.ContainsFunc(b.options.Faults, struck))
}

func partOf(n *store.Named) fault.Target { return cmp.Or(fault.Target(n.Driver.Part), fault.Store) }

// faultPaths are the paths of the servers and companions that have a link.
func (b *Testbed) faultPaths() (paths []fault.Path, companions []fault.Worker) {
	for _, c := range b.Companions {
		companions = append(companions, fault.Worker{Replica: c})
	}
	for _, r := range b.attached.Routes() {
		i := -1 - r.Process
		if r.Link() == nil || r.Process == 0 || i >= len(companions) || b.staysUp(r.To) {
			continue
		}
		p := fault.Path{Target: partOf(r.To), Replica: r.Process, Route: r}
		if i >= 0 {
			if p.Replica = companions[i].Number; r.To == b.SQLStore() {
				companions[i].Path = p
			}
		}
		paths = append(paths, p)
	}
	for _, r := range b.sidePaths {
		paths = append(paths, fault.Path{Target: fault.Database, Replica: r.Process, Route: r})
	}
	return paths, companions
}
