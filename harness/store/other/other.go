// Package otherstore is the driver of any store whose clients take turns with it, such as memcached. The target file
// says how to start it, and its changes are not captured.
package otherstore

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/wire"
	turnwire "github.com/idemstorm/idemstorm/harness/wire/turn"
)

// Driver joins what no other driver does.
var Driver = store.Driver{
	Name: "other", Title: "another store",
	Join: func(_ context.Context, spec store.Spec, url string) (store.Store, error) { return At(spec, url), nil },
}

// Store is one server.
type Store struct {
	// A driver that builds on this one may add what it knows to each step and outcome.
	CompleteStep    func(*step.Step)
	CompleteOutcome func(*step.Outcome)

	spec  store.Spec
	url   string
	links store.Links

	mu      sync.Mutex
	written []step.Expiring // the last keys of memcached with a time to live
}

// At returns the store of a server that runs at spec.Addr. url leads to it.
func At(spec store.Spec, url string) *Store { return &Store{spec: spec, url: url} }

// Connect implements store.Store.
func (s *Store) Connect(context.Context, int) (store.Path, error) {
	proxy, err := turnwire.Listen(turnwire.Options{Upstream: s.spec.Addr, Follow: !s.spec.Unread})
	if err != nil {
		return nil, err
	}
	s.links.Add(proxy.Proxy)
	return &Path{Proxy: proxy, Upstream: s.spec.Addr, store: s}, nil
}

// Close implements store.Store.
func (s *Store) Close(context.Context) error { return s.links.Close() }

// ExpireLocks implements store.Expirer.
func (s *Store) ExpireLocks(ctx context.Context, text string, within time.Duration, _ func(string) bool) {
	s.mu.Lock()
	written := slices.Clone(s.written)
	s.mu.Unlock()
	for _, e := range written {
		if e.Lives <= within && strings.Contains(e.Key, text) {
			e.Drop(ctx)
		}
	}
}

// Path implements store.Path.
type Path struct {
	Proxy    *turnwire.Proxy
	Upstream string // host:port of the server
	store    *Store
}

// URL implements store.Path.
func (p *Path) URL() string { return strings.Replace(p.store.url, p.Upstream, p.Proxy.Addr(), 1) }

// Link implements store.Path.
func (p *Path) Link() *wire.Proxy { return p.Proxy.Proxy }

// SetController implements store.Path.
func (p *Path) SetController(c step.Controller) error {
	return p.Proxy.SetController(p.store.Translate(c))
}
