package callstore

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/capture"
	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"
)

// Capture implements capture.Source. Each call that writes is a change, unless it repeats a key.
func (s *Store) Capture(o capture.Options) (capture.Reader, error) {
	r := reader{next: func() []httpwire.Write { return nil }, called: o.Called, showsItsWork: s.service.ShowsItsWork}
	if s.options.Ledger != nil {
		r.next = s.options.Ledger.Follow()
	}
	return r, nil
}

type reader struct {
	next         func() []httpwire.Write
	called       func(capture.Call)
	showsItsWork func(service string) bool
}

func (r reader) Read(context.Context) (changes []effect.Change, _ error) {
	for _, call := range r.next() {
		if r.showsItsWork != nil && r.showsItsWork(call.Service) {
			continue
		}
		changes = append(changes, effect.Change{Store: effect.Calls, Table: call.Kind, New: call.Values})
		r.called(capture.Call{Kind: call.Kind, Service: call.Service, Undeclared: call.Undeclared})
	}
	return changes, nil
}

func (reader) Remove(context.Context) error { return nil }
func (reader) Close(context.Context) error  { return nil }
