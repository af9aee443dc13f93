package callstore

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/internal/store"
)

// Checkpoint implements store.Rewinder. The testbed rewinds its own provider.
func (s *Store) Checkpoint(context.Context) (store.Checkpoint, error) {
	rewind := func() {}
	switch handler, simulated := s.options.Handler.(interface{ Checkpoint() func() }); {
	case simulated:
		rewind = handler.Checkpoint()
	case s.options.Ledger != nil && s.name != MemorySteps: // a real service answers
		return nil, store.ErrCannotRewind
	}
	return store.RewindFunc(func(context.Context) error { rewind(); return nil }), nil
}
