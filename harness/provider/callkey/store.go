// Package callkey treats the idempotency keys of calls as the called service does. The payment provider, the answers of a
// target file and the ledger of calls all use it.
package callkey

import "sync"

// State is what a store knew of a key when a call claimed it.
type State int

// The states of a key.
const (
	Fresh State = iota // the caller must Finish or Release it
	InFlight
	Done
	Mismatch // it was used with other parameters
)

// Store keeps the parameters and the result of the first call under each key. Its zero value is empty, and safe for concurrent use.
type Store[Params comparable, Result any] struct {
	mu     sync.Mutex
	claims map[string]claim[Params, Result]
}

type claim[Params, Result any] struct {
	params Params
	result *Result // nil while in flight
}

// Claim takes a key if it is fresh. If it is Done, Claim returns the result of its first call.
func (s *Store[Params, Result]) Claim(key string, params Params) (State, *Result) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch known, found := s.claims[key]; {
	case !found:
		s.put(key, params, nil)
		return Fresh, nil
	case known.params != params:
		return Mismatch, nil
	case known.result == nil:
		return InFlight, nil
	default:
		return Done, known.result
	}
}

// Finish stores the result of a key, unless it has one.
func (s *Store[Params, Result]) Finish(key string, params Params, result *Result) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.claims[key].result == nil {
		s.put(key, params, result)
	}
}

// Release frees a key, unless it has a result.
func (s *Store[Params, Result]) Release(key string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.claims[key].result == nil {
		delete(s.claims, key)
	}
}

// Forget frees all keys.
func (s *Store[Params, Result]) Forget() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.claims = nil
}

func (s *Store[Params, Result]) put(key string, params Params, result *Result) {
	if s.claims == nil {
		s.claims = map[string]claim[Params, Result]{}
	}
	s.claims[key] = claim[Params, Result]{params, result}
}
