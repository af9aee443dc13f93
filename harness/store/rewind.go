package store

import (
	"context"
	"encoding/json"
	"errors"
	"time"
)

// Rewinder is a store that can go back to an earlier state while the service keeps its connections. The conformance
// test of package drivers checks each one.
type Rewinder interface {
	// Checkpoint remembers the present state. A store has one checkpoint at a time.
	Checkpoint(context.Context) (Checkpoint, error)
}

// ErrCannotRewind says that a Rewinder must leave this store alone, for example because the test has not started it.
var ErrCannotRewind = errors.New("the store cannot be rewound")

// ErrTableGone ends the error about a table that a rewind cannot put back.
var ErrTableGone = errors.New("turn that off for the test, and create the tables under schema")

// RewindPatience is how long a checkpoint waits for a transaction or a delivery that the service keeps open.
const RewindPatience = 5 * time.Second

// OpenTransaction is a text for AwaitRest.
const OpenTransaction = "a transaction open"

// AwaitRest asks atRest until it says yes, for at most RewindPatience. what completes "the service keeps".
func AwaitRest(ctx context.Context, what string, atRest func() (bool, error)) error {
	for end := time.Now().Add(RewindPatience); ; {
		if done, err := atRest(); done || err != nil {
			return err
		}
		if time.Now().After(end) {
			return errors.New("the service keeps " + what)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(5 * time.Millisecond):
		}
	}
}

// Checkpoint is a state of one store.
type Checkpoint interface {
	// Rewind goes back to the state, any number of times. A table or queue that is newer becomes empty, and generated
	// numbers go on. A store of rows or documents returns what it has undone.
	Rewind(context.Context) ([]RowChange, error)
	// Close leaves the data as they are.
	Close(context.Context) error
}

// Restorer is a Rewinder whose checkpoints can leave the store: each of them is an Advancer. Brokers are none.
type Restorer interface {
	Rewinder
	// Restore gives the store a state that one of its kind has had, with its schema. The service has not started yet.
	Restore(context.Context, State) error
}

// Reloader is a Restorer that takes another state while the service keeps its connections.
type Reloader interface {
	// Reload replaces all data of a store that began with one state by those of another. Either may be nil. As in a
	// rewind, the schema stays, a table that the state lacks becomes empty, and generated numbers go on. The store
	// must have no checkpoint. After an error, its data are of no use.
	Reload(ctx context.Context, first, next State) error
}

// ErrOtherSchema is the error of Reload for a state that only a new store can take.
var ErrOtherSchema = errors.New("the state has another schema")

// Advancer is the Checkpoint of a Restorer.
type Advancer interface {
	// Advance moves the checkpoint to what is committed now, and returns that state. The state shares with the last one
	// what has not changed. The schema may have changed, and transactions may be open. After an error, only Close works.
	Advance(context.Context) (State, error)
}

// Previewer is the Checkpoint of an Embedded store. No step shows there when the work of a request has ended.
type Previewer interface {
	// Preview returns what Rewind would return now. It changes nothing, and never makes the service wait.
	Preview(context.Context) ([]RowChange, error)
}

// Numberer is a Checkpoint of a store that numbers its rows.
type Numberer interface {
	// Sequences only reads. It returns those that count upwards, by their names.
	Sequences(context.Context) (map[string]Sequence, error)
}

// Sequence is a source of numbers that a rewind leaves alone.
type Sequence struct {
	Last    int64    // that it has given out
	Columns []string // that it fills, as table.column with the table of a RowChange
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
