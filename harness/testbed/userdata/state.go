package userdata

import "github.com/idemstorm/idemstorm/harness/store"

// State is what the checkpoints of a testbed held at one moment. Other testbeds can begin with it. It is plain data.
type State struct {
	Stores  []StoreState           // in the order of their start
	Folders map[string]store.State // by the names that people see
	// These say that the field schema, or reset, may have prepared a store which has no state here.
	NeedsSchema, NeedsReset bool
}

// StoreState is the state of one store.
type StoreState struct {
	Kind, Name string   // of its driver, and in its testbed
	Servers    []string // for which it has answered
	State      store.State
}

// AddTo counts the memory of the state.
func (s *State) AddTo(sizes *store.StateSizes) {
	for _, one := range s.Stores {
		sizes.Add(one.State)
	}
	for _, folder := range s.Folders {
		sizes.Add(folder)
	}
}
