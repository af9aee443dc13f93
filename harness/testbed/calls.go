package testbed

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"

	"github.com/idemstorm/idemstorm/harness/provider/payment"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
	"github.com/idemstorm/idemstorm/harness/testbed/unnamed"
	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"
)

// CallPath is the way of one replica to a service that it calls.
type CallPath struct {
	Replica int    // from 1; 0 is that of companions and commands
	Service string // as reports name it
	Proxy   *httpwire.Proxy

	addr string // "" for that of the proxy
}

// Addr is the host and port that the replica connects to.
func (p CallPath) Addr() string {
	if p.addr != "" {
		return p.addr
	}
	return p.Proxy.Addr
}

// providerName is how reports name the provider that the testbed runs.
const providerName = "the payment provider"

// openCalls opens the ways of a replica to the services that it calls. The payment provider has one where calls are followed.
func (b *Testbed) openCalls(ctx context.Context, replica int, a *target.Addresses) error {
	if host := firstHost(b.Target); host != "" && !b.Sealed() {
		return fmt.Errorf("%s: calls.%s: only the sealed network answers at a host, but %s",
			b.Target.File(), host, unnamed.Network(b.Target).Why)
	}
	a.Calls = map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(b.Target.Calls)) {
		r, err := b.connectService(ctx, name, replica, func(*store.Service) {})
		if err != nil {
			return err
		}
		if path, ok := r.Path.(store.Configurer); ok {
			a.Watch.Own(r.Path.(store.Caller).Addr())
			maps.Copy(a.Calls, path.Variables())
		} else if !target.IsHost(name) {
			a.Calls[name] = r.URL()
		}
	}
	if err := b.connectCompanions(ctx, replica); err != nil {
		return err
	}
	if err := b.connectUndeclared(ctx, replica); err != nil || b.Provider == nil || replica == 0 {
		return err
	}
	r, err := b.connectService(ctx, providerName, replica, func(s *store.Service) { s.Call.URL, s.Ledger = b.Provider.URL(), nil })
	if err == nil {
		a.Provider = r.URL()
	}
	return err
}

// connectService opens the path of a process to a service. amend adds what the target file does not say.
func (b *Testbed) connectService(ctx context.Context, name string, process int, amend func(*store.Service)) (*store.Route, error) {
	driver, service := drivers.Calling(b.Target, name)
	service.Ledger, service.ShowsItsWork = &b.Ledger, b.showsItsWork
	amend(&service)
	to, err := b.attached.Attach(ctx, driver, store.Spec{Name: name, Service: service})
	if err != nil {
		return nil, err
	}
	r, err := b.Connect(ctx, to, process)
	if err != nil {
		return nil, err
	}
	path := r.Path.(store.Caller)
	b.CallPaths = append(b.CallPaths, CallPath{Replica: process, Service: name, Proxy: path.Calls(), addr: path.Addr()})
	return r, nil
}

// EventsOf is for the harness itself; see target.Target.EventsOf.
func (b *Testbed) EventsOf(call httpwire.Exchange, saved map[string]string, paid bool) ([]target.Event, error) {
	var handler http.Handler
	if n := b.attached.FindService(call.Service); n != nil {
		handler = n.Store.(store.Simulator).Handler()
	}
	if handler == nil {
		handler = target.Call{}.Handler()
	}
	return b.Target.EventsOf(call, handler, saved, paid)
}

// services are the other services that the target calls. Faults strike all of them alike.
type services []fault.Provider

// calledServices also says who may call them.
type calledServices struct {
	services
	hasWorkers bool
}

// HasWorkers lets a fault wait for the call of a worker that lags.
func (s calledServices) HasWorkers() bool { return s.hasWorkers }

// Behaviour implements fault.Provider.
func (s services) Behaviour() payment.Behaviour { return s[0].Behaviour() }

// SetBehaviour implements fault.Provider.
func (s services) SetBehaviour(b payment.Behaviour) error {
	return s.each(func(p fault.Provider) error { return p.SetBehaviour(b) })
}

// Down implements fault.Provider.
func (s services) Down() error { return s.each(fault.Provider.Down) }

// Up implements fault.Provider.
func (s services) Up(ctx context.Context) error {
	return s.each(func(p fault.Provider) error { return p.Up(ctx) })
}

// Calls implements fault.Provider.
func (s services) Calls() (n int64) {
	for _, p := range s {
		n += p.Calls()
	}
	return n
}

func (s services) each(do func(fault.Provider) error) error {
	var errs []error
	for _, p := range s {
		errs = append(errs, do(p))
	}
	return errors.Join(errs...)
}
