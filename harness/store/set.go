package store

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/idemstorm/idemstorm/harness/base/throttle"
	"github.com/idemstorm/idemstorm/harness/provider/joblib"
	"github.com/idemstorm/idemstorm/harness/store/step"
)

// Named is a store of a Set.
type Named struct {
	Name   string // see Spec
	Driver Driver
	Store  Store
}

// Route is a path of a Set.
type Route struct {
	Path
	To      *Named
	Process int // see Store.Connect

	Certificate Certificate // if the testbed ends TLS before the path

	watched *sync.Map // of the set; nil unless that is tapped
}

// Set has the stores of one testbed, and the paths to them. It may grow while processes run. The zero value is ready.
type Set struct {
	Faults Faults
	// Served counts the requests of each server process that uses these stores, for its rate limit.
	Served throttle.Counts
	// Jobs follows the job libraries in these stores. It is nil if they are not the test's own.
	Jobs *joblib.Tracker
	// Rewinder keeps a checkpoint of these stores, and ends with them. It may be nil. See package rewinder.
	Rewinder interface{ Close(context.Context) error }

	changing  sync.Mutex // held while a store starts or a path opens, and guards the following
	closed    bool
	followers map[*func(context.Context, *Named)]bool

	mu      sync.Mutex // guards the following
	stores  []*Named
	routes  []*Route
	control func(*Route) step.Controller
	tapped  bool
	servers map[*Named][]string // see NoteServer

	watched sync.Map // each *Activity
}

var errClosed = errors.New("the testbed is closed")

// Attach starts a store, unless the set has one of that name.
func (s *Set) Attach(ctx context.Context, d Driver, spec Spec) (*Named, error) {
	s.changing.Lock()
	defer s.changing.Unlock()
	if s.closed {
		return nil, errClosed
	}
	if n := s.find(spec.Name, d.Service); n != nil {
		return n, nil
	}
	started, err := d.Start(ctx, spec)
	if err != nil {
		return nil, err
	}
	n := &Named{Name: spec.Name, Driver: d, Store: started}
	for follow := range s.followers {
		(*follow)(ctx, n)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stores = append(s.stores, n)
	return n, nil
}

// Follow calls visit for each store, and until stop is called for each one that starts, before anybody can use it.
func (s *Set) Follow(ctx context.Context, visit func(context.Context, *Named)) (stop func()) {
	s.changing.Lock()
	defer s.changing.Unlock()
	for _, n := range s.All() {
		visit(ctx, n)
	}
	if s.followers == nil {
		s.followers = map[*func(context.Context, *Named)]bool{}
	}
	s.followers[&visit] = true
	return func() {
		s.changing.Lock()
		defer s.changing.Unlock()
		delete(s.followers, &visit)
	}
}

// Find returns the store of a name; nil for none. Services have names of their own.
func (s *Set) Find(name string) *Named { return s.find(name, false) }

// FindService is Find for a store whose driver is a Service.
func (s *Set) FindService(name string) *Named { return s.find(name, true) }

func (s *Set) find(name string, service bool) *Named {
	for _, n := range s.All() {
		if n.Name == name && n.Driver.Service == service {
			return n
		}
	}
	return nil
}

// Connect returns the path of a process to a store. The first call opens it.
func (s *Set) Connect(ctx context.Context, to *Named, process int) (*Route, error) {
	s.changing.Lock()
	defer s.changing.Unlock()
	if s.closed {
		return nil, errClosed
	}
	for _, r := range s.Routes() {
		if r.To == to && r.Process == process {
			return r, nil
		}
	}
	path, err := to.Store.Connect(ctx, process)
	if err != nil {
		return nil, fmt.Errorf("open a path to %s: %w", to.Name, err)
	}
	r := &Route{Path: path, To: to, Process: process}
	return r, s.add(r)
}

func (s *Set) add(r *Route) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.routes = append(s.routes, r)
	if s.tapped {
		if err := r.tapFor(&s.watched); err != nil {
			return err
		}
	}
	if s.control != nil {
		if c := s.control(r); c != nil {
			return r.SetController(c)
		}
	}
	return nil
}

// All returns the stores, in the order of their start.
func (s *Set) All() []*Named {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.stores)
}

// Routes returns the paths that are open.
func (s *Set) Routes() []*Route {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.routes)
}

// Control gives each path the controller that choose returns for it, also those that open later. choose returns nil to
// leave a path alone, and must not call the set. release takes these controllers away.
func (s *Set) Control(choose func(*Route) step.Controller) (release func() error, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var chosen []*Route
	s.control = func(r *Route) step.Controller {
		c := choose(r)
		if c != nil {
			chosen = append(chosen, r)
		}
		return c
	}
	for _, r := range s.routes {
		if c := s.control(r); c != nil {
			err = errors.Join(err, r.SetController(c))
		}
	}
	return func() (err error) {
		s.mu.Lock()
		defer s.mu.Unlock()
		for _, r := range chosen {
			err = errors.Join(err, r.SetController(nil))
		}
		s.control, chosen = nil, nil
		return err
	}, err
}

// Close ends all stores, the last one first.
func (s *Set) Close(ctx context.Context) (err error) {
	if s.Rewinder != nil {
		_ = s.Rewinder.Close(ctx) // a fault may have left its store down
	}
	s.changing.Lock()
	defer s.changing.Unlock()
	if s.closed {
		return nil
	}
	s.closed = true
	for _, n := range slices.Backward(s.All()) {
		err = errors.Join(err, n.Store.Close(ctx))
	}
	return err
}

// As returns a store with a capability; the zero value if it lacks that, or if n is nil.
func As[Capability any](n *Named) (c Capability) {
	if n != nil {
		c, _ = n.Store.(Capability)
	}
	return c
}

// Having returns the stores of a set that have a capability, such as Broker.
func Having[Capability any](s *Set) (found []Capability) {
	for _, n := range s.All() {
		if c, ok := n.Store.(Capability); ok {
			found = append(found, c)
		}
	}
	return found
}

// Scripters returns the stores of a driver that run the scripts of job libraries.
func (s *Set) Scripters(driver string) (found []joblib.Scripter) {
	for _, n := range s.All() {
		if scripter, runs := n.Store.(joblib.Scripter); runs && n.Driver.Name == driver {
			found = append(found, scripter)
		}
	}
	return found
}
