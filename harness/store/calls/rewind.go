package callstore

import (
	"context"
	"maps"

	"github.com/idemstorm/idemstorm/harness/store"
)

// account is a simulation that keeps objects.
type account interface {
	SaveObjects() ([]byte, error)
	LoadObjects([]byte) error
}

// objectsPart is the only part of a state. The keys of earlier calls are left out, since the ledger of the next testbed
// has not seen those calls.
const objectsPart = "objects"

type checkpoint struct {
	of     *Store
	rewind func()
	state  store.State
}

// Checkpoint implements store.Rewinder. The testbed rewinds its own provider.
func (s *Store) Checkpoint(context.Context) (store.Checkpoint, error) {
	c := &checkpoint{of: s, rewind: func() {}, state: store.State{}}
	simulated := c.save()
	if !simulated && s.options.Ledger != nil && s.name != MemorySteps { // a real service answers
		return nil, store.ErrCannotRewind
	}
	return c, nil
}

func (c *checkpoint) save() (simulated bool) {
	handler, simulated := c.of.options.Handler.(interface{ Checkpoint() func() })
	if simulated {
		c.rewind = handler.Checkpoint()
	}
	return simulated
}

// Rewind implements store.Checkpoint.
func (c *checkpoint) Rewind(context.Context) ([]store.RowChange, error) {
	c.rewind()
	return nil, nil
}

// Close implements store.Checkpoint.
func (*checkpoint) Close(context.Context) error { return nil }

// Advance implements store.Advancer.
func (c *checkpoint) Advance(context.Context) (store.State, error) {
	c.save()
	simulation, hasObjects := c.of.Handler().(account)
	if !hasObjects {
		return nil, nil
	}
	objects, err := simulation.SaveObjects()
	c.state.SetText(objectsPart, string(objects))
	return maps.Clone(c.state), err
}

// Restore implements store.Restorer.
func (s *Store) Restore(_ context.Context, state store.State) error {
	simulation, hasObjects := s.Handler().(account)
	if !hasObjects || state[objectsPart] == nil {
		return nil
	}
	return simulation.LoadObjects([]byte(state.Text(objectsPart)))
}
