package store

import (
	"context"
	"encoding/json"
	"errors"
	"time"
)

// Rewinder is a store that can go back to an earlier state while the service keeps its connections. Package rewindtest
// has the test that each one must pass.
type Rewinder interface {
	// Checkpoint remembers the present state. A store has one checkpoint at a time.
	Checkpoint(context.Context) (Checkpoint, error)
}

// ErrCannotRewind says that a Rewinder must leave this store alone, for example because the test has not started it.
var ErrCannotRewind = errors.New("the store cannot be rewound")

// RewindPatience is how long a checkpoint waits for a transaction or a delivery that the service keeps open.
const RewindPatience = 5 * time.Second

// Checkpoint is a state of one store.
type Checkpoint interface {
	// Rewind goes back to the state, any number of times. A table or queue that is newer becomes empty, and generated
	// numbers go on. A store of rows or documents returns what it has undone.
	Rewind(context.Context) ([]RowChange, error)
	// Close leaves the data as they are.
	Close(context.Context) error
}

// Spreader is a Checkpoint of a store that numbers its rows.
type Spreader interface {
	// SpreadIDs gives each table numbers of its own, so that equal numbers in two rows mean the same thing.
	SpreadIDs(context.Context) error
}

// RowChange is a row that is there and was not at the checkpoint, or the other way round. A row with new values is both.
type RowChange struct {
	Table string
	Key   []string // columns of the primary key
	Added bool
	Row   json.RawMessage // an object with all columns
}

// RewindFunc is a Checkpoint that keeps nothing open and has no rows.
type RewindFunc func(context.Context) error

// Rewind implements Checkpoint.
func (f RewindFunc) Rewind(ctx context.Context) ([]RowChange, error) { return nil, f(ctx) }

// Close implements Checkpoint.
func (RewindFunc) Close(context.Context) error { return nil }
