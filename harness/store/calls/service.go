package callstore

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/provider/callkey"
	"github.com/idemstorm/idemstorm/harness/store"
	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"
)

// Store is one service that is called. All its paths share the answers, and so the keys.
type Store struct {
	name    string
	service store.Service
	options httpwire.Options
	answers *callkey.Replayer // nil unless the target file or a simulation gives them

	invented inventor                                   // answers for any host
	once     atomic.Pointer[func(*http.Request) string] // see CountOnce

	mu      sync.Mutex
	proxies []*httpwire.Proxy
}

// New returns the service of a spec. Nothing listens before Connect.
func New(spec store.Spec) *Store {
	service, call := spec.Service, spec.Service.Call
	s := &Store{name: spec.Name, service: service, options: httpwire.Options{
		Upstream: call.URL, Ledger: service.Ledger, Service: spec.Name, Once: call.CountsOnce(), Key: call.Key,
	}}
	if service.Undeclared {
		s.options.Once = func(r *http.Request) string {
			if once := s.once.Load(); once != nil {
				return (*once)(r)
			}
			return ""
		}
	}
	switch {
	case service.AnyHost:
		s.options.Handler, s.options.Undeclared, s.invented.places = &s.invented, true, service.Places
	case service.Companion:
		s.options.Handler = &struct {
			http.Handler
			callkey.Lives
		}{Handler: toCompanion}
	case call.URL == "":
		rule := callkey.Rule{Name: call.Key}
		s.answers = &callkey.Replayer{Rule: rule, Mismatch: call.Mismatch, Account: call.Simulate != "", Next: call.Handler()}
		s.options.Handler = s.answers
	}
	return s
}

// CountOnce says from now on which calls to an undeclared service must happen once; see httpwire.Options.Once.
func (s *Store) CountOnce(once func(*http.Request) string) { s.once.Store(&once) }

// Connect implements store.Store.
func (s *Store) Connect(context.Context, int) (store.Path, error) { return s.Listen() }

// Listen opens a path. Close ends it.
func (s *Store) Listen() (Path, error) {
	proxy, err := httpwire.Listen(s.options)
	if err == nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.proxies = append(s.proxies, proxy)
	}
	return Path{Proxy: proxy, Service: s.name, companion: s.service.Companion}, err
}

// Close implements store.Store.
func (s *Store) Close(context.Context) (err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, p := range s.proxies {
		err = errors.Join(err, p.Close())
	}
	s.proxies = nil
	return err
}

// Handler implements store.Simulator.
func (s *Store) Handler() http.Handler {
	if s.answers == nil {
		return nil
	}
	return s.answers.Next
}

// ForgetKeys implements store.Simulator.
func (s *Store) ForgetKeys() {
	if s.answers != nil {
		s.answers.Forget()
	}
}

// Server implements capture.Shared. One ledger has the calls to all services, in their order.
func (s *Store) Server() string { return fmt.Sprintf("ledger %p", s.options.Ledger) }
